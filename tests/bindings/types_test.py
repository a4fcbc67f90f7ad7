"""Input for mypy --strict, which also fails if an ignored error does not occur."""

import pathlib

from mqbridge import InputConfig, Route, RouteConfig, RouteFileConfig

route: RouteConfig = {
    "input": {"file": {"path": pathlib.Path("a"), "format": "raw"}},
    "steps": [{"filter": "amount > 1"}],
    "output": {"fanout": [{"memory": {"topic": "t"}}, {"custom": {"name": "mine", "config": {"x": 1}}}]},
}
file: RouteFileConfig = {"routes": {"orders": route}}
Route.from_config(file)
Route.from_config({"routes": {"orders": {"input": {"third_party": {"x": 1}}}}})

misspelt_key: RouteConfig = {"inptu": {"file": {"path": "a"}}}  # type: ignore[typeddict-item]
misspelt_option: InputConfig = {"file": {"path": "a", "fromat": "raw"}}  # type: ignore[typeddict-unknown-key]
misspelt_choice: InputConfig = {"file": {"path": "a", "format": "rwa"}}  # type: ignore[typeddict-item]
