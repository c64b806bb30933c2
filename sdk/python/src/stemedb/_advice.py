"""The advice of `stemectl import`, with arguments of `import_dataframe` in place of its flags."""

import json
import re

SWITCHES = (
    "dry_run",
    "allow_removals",
    "allow_earlier",
    "ignore_quota",
    "take_over",
    "adopt",
    "prune",
)
_ARGUMENTS = {
    "subject_column": "subject=",
    "value_columns": "columns=",
    "class": "source_class=",
    "source": "source=",
    "confidence": "confidence=",
    "timestamp": "timestamp=",
    "keyring": "keyring=",
    "mapping": "mapping=",
    "url": "Client(url=...)",
    "data_dir": "Client(path=...)",
    "api_key": "Client(api_key=...)",
    "ca": "Client(ca=...)",
}
# Every other flag is a key of the mapping. These take no value.
_MAPPING_SWITCHES = ("rows_as_list", "keep_last", "keep_absent_sources", "allow_partial")

_QUOTED = r'"(?:[^"\\]|\\.)*"'
_CHOICE = r"(?:point|comma|dmy|mdy|ymd|month|year|excel|unix-ms|unix|past|future)\b"
_ADVICE = re.compile(
    # One way to read an ambiguous file, as a flag and as YAML.
    r"\n    --.*\n    (?P<way>.*)"
    # The user's texts stay as they are, and so do whole commands.
    rf"|{_QUOTED}|stemectl [a-z][^;,)\n]*"
    rf"|\B--missing (?P<missing>{_QUOTED})"
    rf"|\B--object-type (?P<column>{_QUOTED}|\S+)=(?P<type>\w+)"
    r"|\B--(?P<flag>[a-z][a-z-]+)"
    rf"(?: (?P<choices>{_CHOICE}(?:(?:, | or ){_CHOICE})*)| or {_QUOTED} in the mapping)?"
)
_YAML_SCALAR = re.compile(rf"{_QUOTED}|'(?:[^']|'')*'|[\w.-]+")


def in_python_terms(message: str) -> str:
    """Rewrite the flags in a message of the importer."""
    message = message.replace("Choose with a flag, or with a key in the mapping:", "Choose one:")
    return _ADVICE.sub(_rewrite, message)


def _rewrite(found: re.Match[str]) -> str:
    if found["way"]:
        return f"\n    mapping={{{_YAML_SCALAR.sub(_literal, found['way'])}}}"
    if found["missing"]:
        return f'mapping={{"missing": [{found["missing"]}]}}'
    if found["column"]:
        column = found["column"] if found["column"].startswith('"') else _text(found["column"])
        return f'mapping={{"columns": {{{column}: {{"object_type": "{found["type"]}"}}}}}}'
    if found["flag"]:
        return _argument(found["flag"].replace("-", "_"), found["choices"])
    return found[0]


def _argument(name: str, choices: str | None) -> str:
    if name in SWITCHES:
        return f"{name}=True"
    if name in _ARGUMENTS:
        return _ARGUMENTS[name]
    if name in _MAPPING_SWITCHES:
        return f'mapping={{"{name}": True}}'
    if choices is None:
        return f'mapping={{"{name}": ...}}'
    return re.sub(_CHOICE, lambda choice: f'mapping={{"{name}": "{choice[0]}"}}', choices)


def _literal(found: re.Match[str]) -> str:
    """A key or a value of YAML, as Python writes it."""
    scalar = found[0]
    if scalar in ("true", "false"):
        return scalar.title()
    if scalar.startswith('"') or scalar.isdecimal():
        return scalar
    if scalar.startswith("'"):
        return _text(scalar[1:-1].replace("''", "'"))
    return _text(scalar)


def _text(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)
