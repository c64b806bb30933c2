"""Recall by meaning, with the real model. Its first use downloads it."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import httpx2
import pytest
from huggingface_hub import hf_hub_download

from fake_node import Answer, FakeNodes
from nodes import ROOT, STEMEDB, cluster, wait_for
from stemedb import FolderWarning, Memory, StemeDBError
from stemedb._model_process import DEFAULT_MODEL, DEFAULT_REVISION, running_model

PERSONAL = ROOT / "tests/bench/recallbench/personal"
NURSE, JOB = "I work as a nurse.", "What is my job?"
BEAGLE, PETS = "Biscuit, our beagle, turned three last week.", "Do I have any pets?"


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    monkeypatch.setenv("PATH", f"{STEMEDB.parent}:{os.environ['PATH']}")
    folder = tmp_path / "my memory"
    yield folder
    wait_for(lambda: running_model(folder) is None)


@contextmanager
def command(*arguments: str) -> Iterator[str]:
    """Run `python -m stemedb.meaning`, and yield its URL."""
    with subprocess.Popen(
        [sys.executable, "-m", "stemedb.meaning", *arguments],
        cwd=ROOT / "sdk/python/src",
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            assert process.stdout
            yield process.stdout.readline().split()[-1]
        finally:
            process.send_signal(signal.SIGKILL)


def finds(memory: Memory, question: str, evidence: str) -> bool:
    return any(evidence in str(fact) for fact in memory.recall(question, limit=5))


def test_personal_questions_that_share_no_word_with_their_evidence(folder: Path) -> None:
    pairs = [line.split("\t") for line in (PERSONAL / "questions.tsv").read_text().splitlines()]
    for question, evidence in pairs:
        assert not {*re.findall(r"\w+", question.lower())} & {*re.findall(r"\w+", evidence.lower())}
    texts = [evidence for _, evidence in pairs]
    for line in (PERSONAL / "others.txt").read_text().splitlines():
        before, alternatives, after = re.split("[{}]", line)
        texts += [before + each + after for each in alternatives.split("|")]
    assert (len(pairs), len(set(texts))) == (40, 1040)
    with Memory(path=folder, meaning=True) as memory:
        for part in range(4):
            memory.remember_text([{"role": "user", "content": text} for text in texts[part::4]])
        wait_for(lambda: not memory.recall(JOB).warnings)
        assert sum(finds(memory, *pair) for pair in pairs) >= 28


def test_the_model_joins_a_running_node_and_stays_for_its_other_users(folder: Path) -> None:
    with Memory(path=folder) as plain:
        plain.remember_text(NURSE)
        assert (plain.recall(JOB), plain.recall(JOB).warnings) == ([], [])
        with Memory(path=folder, meaning=True) as memory:
            assert finds(memory, JOB, NURSE)
        plain.remember_text(BEAGLE)
        assert finds(plain, PETS, BEAGLE)
        with pytest.warns(FolderWarning, match="instead of some/other"):
            Memory(path=folder, meaning="some/other").close()


def test_a_model_that_has_ended_is_reported_and_replaced(folder: Path, tmp_path: Path) -> None:
    model = tmp_path / "model"
    model.mkdir()
    download = partial(hf_hub_download, DEFAULT_MODEL, revision=DEFAULT_REVISION)
    (model / "tokenizer.json").symlink_to(download("tokenizer.json"))
    (model / "model.onnx").symlink_to(download("onnx/model_quantized.onnx"))
    with Memory(path=folder) as plain:
        plain.remember_text(NURSE)
        with command(f"--data-dir={folder}", f"--model={model}"):
            assert finds(plain, JOB, NURSE)
            memory, unlucky = (Memory(path=folder, meaning=model) for _ in range(2))
        with memory, unlucky:
            assert "only words were searched" in plain.context(JOB)
            moved = model.rename(tmp_path / "moved")
            with pytest.warns(FolderWarning, match="by words only.*cannot load the model"):
                unlucky.remember_text(BEAGLE)
            moved.rename(model)
            assert finds(memory, PETS, BEAGLE)


def test_a_server_can_use_the_command(tmp_path: Path) -> None:
    with command("--port=0") as url, cluster(tmp_path, embedding_url=url) as (node,):
        with Memory(node.url) as memory:
            memory.remember_text(NURSE)
            wait_for(lambda: finds(memory, JOB, NURSE))
        for body, status in [
            (json.dumps({"input": ["", "\0", "long " * 2000]}), 200),
            (json.dumps({"input": "one text"}), 200),
            (json.dumps({"input": "\ud800"}), 400),
            (json.dumps({"input": [1]}), 400),
            (json.dumps({"input": ["a"] * 257}), 400),
            ("[" * 10_000, 400),
            ("", 400),
        ]:
            answer = httpx2.post(url, content=body, trust_env=False, timeout=60)
            assert answer.status_code == status, body[:40]


def test_what_cannot_work_is_refused(folder: Path, tmp_path: Path) -> None:
    with pytest.raises(ValueError, match="meaning= needs path="):
        Memory(meaning=True)
    with pytest.raises(StemeDBError, match=r"has no file tokenizer\.json"):
        Memory(path=folder, meaning=tmp_path / "no model")
    (tmp_path / "onnxruntime.py").write_text("raise ImportError('not installed')")
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(tmp_path)
        with pytest.raises(StemeDBError, match=r"extra \[meaning\]"):
            Memory(path=folder, meaning=True)


@pytest.mark.parametrize("setting", ["HF_HUB_ETAG_TIMEOUT", "HF_HUB_DOWNLOAD_TIMEOUT"])
def test_a_download_may_have_a_timeout_of_years(
    setting: str, folder: Path, fake: FakeNodes, monkeypatch: pytest.MonkeyPatch
) -> None:
    found = Answer("{}", headers={"X-Repo-Commit": "a" * 40, "ETag": "b" * 40})
    (hub,) = fake.play(found, found)
    monkeypatch.setenv("HF_ENDPOINT", hub)
    monkeypatch.setenv("HF_HOME", str(folder.parent / "hub"))
    monkeypatch.setenv("HF_HUB_CACHE", str(folder.parent / "hub"))
    monkeypatch.setenv(setting, "1500000000")
    with pytest.raises(StemeDBError, match="cannot load the model"):
        Memory(path=folder, meaning="some/model")
    assert [request.path for request in fake.requests] == [
        "/some/model/resolve/main/tokenizer.json"
    ] * 2


def test_the_default_model_works_offline_after_its_repository_has_changed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    repository = tmp_path / f"models--{DEFAULT_MODEL.replace('/', '--')}"
    for name in "tokenizer.json", "onnx/model_quantized.onnx":
        link = repository / "snapshots" / DEFAULT_REVISION / name
        link.parent.mkdir(parents=True, exist_ok=True)
        link.symlink_to(hf_hub_download(DEFAULT_MODEL, name, revision=DEFAULT_REVISION))
    (repository / "refs").mkdir()
    (repository / "refs/main").write_text("b" * 40)

    monkeypatch.setenv("HF_HUB_CACHE", str(tmp_path))
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")
    with command("--port=0") as url:
        assert httpx2.post(url, json={"input": NURSE}).is_success
