"""One module for each server or protocol. README.md describes what a module contains."""
