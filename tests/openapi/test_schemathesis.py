"""A bounded, repeatable run of schemathesis; schemathesis.toml has its settings."""

import json
from pathlib import Path

from nodes import run
from served import ROOT_KEY, Served

HERE = Path(__file__).parent

# A watch never ends, and a profile takes as long as it is asked to.
UNBOUNDED = {"/v1/watch", "/debug/pprof/{profile}"}


def test_schemathesis_finds_nothing(node: Served, tmp_path: Path) -> None:
    # Paths are removed rather than filtered, so that no phase can learn of them.
    paths = {path: item for path, item in node.local_paths().items() if path not in UNBOUNDED}
    document = tmp_path / "openapi.json"
    document.write_text(json.dumps({**node.document, "paths": paths}))
    # Given the id of the run's own key, schemathesis would rotate it and lock itself out.
    spare = [node.request("POST", "/v1/keys", {"role": "read-only"})["id"] for _ in range(2)]

    report = run(
        *("schemathesis", "--config-file", HERE / "schemathesis.toml"),
        *("run", document, "--url", node.url),
        cwd=tmp_path,
        API_KEY=ROOT_KEY,
        KEY_TO_CHANGE=spare[0],
        KEY_TO_REVOKE=spare[1],
        SCHEMATHESIS_HOOKS=str(HERE / "hooks.py"),
        PYTHONHASHSEED="0",
    )

    print(report)
    assert f"Tested: {sum(map(len, paths.values()))}\n" in report
    assert node.request("GET", "/v1/cluster")["leader"]
