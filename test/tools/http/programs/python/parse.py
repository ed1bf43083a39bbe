"""parse.py FILE...: prints the documents in each file as JSON, with PyYAML or json."""
import json
import sys

import yaml


def documents(path):
    with open(path, encoding="utf-8") as file:
        text = file.read()
    if path.endswith(".yaml"):
        return list(yaml.safe_load_all(text))
    return [json.loads(part) for part in ([text] if path.endswith(".json") else text.splitlines())]


def plain(value):
    """Marks the keys that JSON would turn into a text, and pairs of surrogates, which it would join."""
    if isinstance(value, list):
        return [plain(item) for item in value]
    if isinstance(value, dict):
        return {plain(key) if isinstance(key, str) else f"no text: {key}": plain(field) for key, field in value.items()}
    return value.encode(errors="backslashreplace").decode() if isinstance(value, str) else value


print(json.dumps([plain(documents(path)) for path in sys.argv[1:]], default=repr))
