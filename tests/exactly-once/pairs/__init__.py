"""The pairs of a source and an output, grouped by topic."""
