%YAML 1.2
---
# header

a: &a  # anchor
  text: |+
    # kept

  folded: two
    lines
  'it''s': !!str "q\"uote"
b:
- - x
- <<: [*a]
  list: [k: v, {e: , f}, # comment
    *a, ]
...
