"""Makes single mistakes in the text of a route file. Each maker returns every variant of its kind."""

import copy
import re

import yaml
from yaml import MappingNode, ScalarNode, SequenceNode

ENDPOINT_KEYS = ("input", "output", "endpoint", "from", "to", "default")
STEP_KEYS = ("steps", "name", "when", "on_error")
# As Bento, Vector, Logstash and Kafka's clients spell them. This list is kept apart from the host's own.
OTHER_NAMES = {
    "url": ["addresses", "bootstrap_servers", "urls", "uri", "hosts"],
    "group": ["consumer_group", "group.id"],
    "topic": ["topics"],
    "subject": ["subjects", "topic"],
    "path": ["paths", "include"],
    "format": ["codec", "scanner"],
    "steps": ["processors", "transforms"],
    "input": ["source"],
    "output": ["sink"],
    "max_attempts": ["max_retries"],
    "initial_interval": ["backoff"],
    "max_in_flight": ["prefetch"],
    "username": ["user"],
    "dlq": ["dead_letter"],
    "deduplication": ["dedupe"],
    "transform": ["mapping", "remap"],
    "concurrency": ["threads"],
    "when": ["check", "condition"],
}


def text_node(text):
    return ScalarNode("tag:yaml.org,2002:str", text)


def map_node(pairs):
    return MappingNode("tag:yaml.org,2002:map", pairs, flow_style=False)


def list_node(items):
    return SequenceNode("tag:yaml.org,2002:seq", items, flow_style=False)


def is_map(node):
    return isinstance(node, MappingNode)


def serialized(root):
    return yaml.serialize(root, width=10_000, allow_unicode=True)


def entries(node, parent=None, under=""):
    """Yields (map, index, the key above the map, the map and index of that key) for each key that the host reads."""
    if isinstance(node, SequenceNode):
        for item in node.value:
            yield from entries(item, None, under + "[]")
    elif is_map(node):
        for index, (key, value) in enumerate(node.value):
            if key.value != "tests":
                yield node, index, under, parent
                yield from entries(value, (node, index), key.value)


def on_each_key(change):
    """Turns a function that changes one key's map, and then returns true, into a maker."""

    def variants(text, random):
        root = yaml.compose(text)
        for number, _ in enumerate(entries(root)):
            own = copy.deepcopy(root)
            if change(*list(entries(own))[number], random):
                yield serialized(own)

    return variants


def is_type(node, index, under):
    return under in (*ENDPOINT_KEYS, "steps[]", "fanout[]") and node.value[index][0].value not in STEP_KEYS


@on_each_key
def keys_too_far_out(node, index, _under, parent, _random):
    if not parent:
        return False
    outer, place = parent
    if {key.value for key, _ in node.value[index:]} & {key.value for key, _ in outer.value}:
        return False
    outer.value[place + 1 : place + 1] = node.value[index:]
    del node.value[index:]
    if not node.value:
        outer.value[place] = (outer.value[place][0], map_node([]) if outer.flow_style else ScalarNode("tag:yaml.org,2002:null", ""))
    return True


@on_each_key
def keys_too_far_in(node, index, _under, _parent, random):
    above = node.value[index - 1][1]
    end = random.choice([index + 1, len(node.value)])
    if index == 0 or not is_map(above) or {key.value for key, _ in node.value[index:end]} & {key.value for key, _ in above.value}:
        return False
    above.value += node.value[index:end]
    del node.value[index:end]
    return True


@on_each_key
def type_as_option(node, index, under, _parent, _random):
    key, options = node.value[index]
    if not is_type(node, index, under) or not is_map(options):
        return False
    if {name.value for name, _ in options.value} & {"type", *(name.value for name, _ in node.value)}:
        return False
    node.value[index : index + 1] = [(text_node("type"), text_node(key.value)), *options.value]
    return True


@on_each_key
def list_for_map(node, index, under, _parent, _random):
    key, value = node.value[index]
    if not is_map(value) or not value.value:
        return False
    if key.value in ("routes", "endpoints"):
        items = [map_node([(text_node("name"), name), *inner.value]) for name, inner in value.value]
    elif key.value in ENDPOINT_KEYS or is_type(node, index, under):
        items = [map_node([pair]) for pair in value.value]
    else:
        return False
    node.value[index] = (key, list_node(items))
    return True


@on_each_key
def map_for_list(node, index, _under, _parent, _random):
    key, value = node.value[index]
    if not isinstance(value, SequenceNode) or not value.value or not all(map(is_map, value.value)):
        return False
    pairs = [pair for item in value.value for pair in item.value]
    node.value[index] = (key, map_node(pairs))
    return len({name.value for name, _ in pairs}) == len(pairs)


@on_each_key
def value_for_options(node, index, under, _parent, _random):
    key, options = node.value[index]
    if not is_type(node, index, under) or not is_map(options) or len(options.value) != 1:
        return False
    node.value[index] = (key, options.value[0][1])
    return True


@on_each_key
def misspelt_key(node, index, _under, _parent, random):
    key, value = node.value[index]
    name = key.value
    if len(name) < 4:
        return False
    at = random.randrange(1, len(name) - 1)
    spellings = [name[:at] + name[at + 1 :], name[:at] + name[at + 1] + name[at] + name[at + 2 :], name + "s", name.capitalize()]
    node.value[index] = (text_node(random.choice(spellings)), value)
    return True


@on_each_key
def name_of_other_tool(node, index, _under, _parent, random):
    key, value = node.value[index]
    if key.value not in OTHER_NAMES:
        return False
    node.value[index] = (text_node(random.choice(OTHER_NAMES[key.value])), value)
    return True


@on_each_key
def syntax_of_other_tool(node, index, _under, _parent, random):
    key, value = node.value[index]
    if not isinstance(value, ScalarNode):
        return False
    text = re.sub(r"\$\{payload:([\w.]+)\}", random.choice([r"{{ \1 }}", r"%{\1}", r"${! this.\1 }"]), value.value)
    text = re.sub(r"^\$\{([A-Z]+_[A-Z_]+)\}$", r"$\1", text)
    if key.value == "filter":
        text = re.sub(r"^([a-z_]+) ", r"${payload:\1} ", text)
    if key.value in ("topic", "subject") and "$" not in text and "{" not in text:
        text = text.translate(str.maketrans("+#*>", "*>+#"))
    node.value[index] = (key, ScalarNode(value.tag, text, style='"'))
    return text != value.value


def missing_quotes(text, _random):
    for token in yaml.scan(text):
        if isinstance(token, yaml.ScalarToken) and token.style in ('"', "'") and token.value.strip() and "\n" not in token.value:
            yield text[: token.start_mark.index] + token.value + text[token.end_mark.index :]


def line_out_of_step(text, random):
    lines = text.split("\n")
    for index, line in enumerate(lines):
        if re.match(r" +(- )?\w+:", line):
            yield "\n".join([*lines[:index], random.choice([" " + line, line[1:], "  " + line]), *lines[index + 1 :]])


MAKERS = {
    "keys too far out": keys_too_far_out,
    "keys too far in": keys_too_far_in,
    "type as an option": type_as_option,
    "list for a map": list_for_map,
    "map for a list": map_for_list,
    "value for options": value_for_options,
    "misspelt key": misspelt_key,
    "name of another tool": name_of_other_tool,
    "syntax of another tool": syntax_of_other_tool,
    "missing quotes": missing_quotes,
    "line out of step": line_out_of_step,
}
