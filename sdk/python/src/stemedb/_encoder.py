"""A sentence model in ONNX, run on the processor. This needs the extra `meaning`."""

import os
from contextlib import suppress
from pathlib import Path

# ONNX Runtime reports to its maker unless this is set before it is loaded.
os.environ["ORT_DISABLE_TELEMETRY"] = os.environ["HF_HUB_DISABLE_TELEMETRY"] = "1"

import numpy as np
import onnxruntime
from huggingface_hub import constants, hf_hub_download
from huggingface_hub.errors import LocalEntryNotFoundError, RemoteEntryNotFoundError
from tokenizers import Tokenizer, Truncation

from ._model_process import DEFAULT_MODEL, DEFAULT_REVISION

_WEIGHTS = ("onnx/model_quantized.onnx", "onnx/model.onnx", "model.onnx")  # the smallest first
_MOST_TOKENS = 512

# httpcore2 2.19 raises OverflowError when it connects with a timeout above 2**31 milliseconds.
_LONGEST_TIMEOUT = 24 * 86400
constants.HF_HUB_ETAG_TIMEOUT = min(constants.HF_HUB_ETAG_TIMEOUT, _LONGEST_TIMEOUT)
constants.HF_HUB_DOWNLOAD_TIMEOUT = min(constants.HF_HUB_DOWNLOAD_TIMEOUT, _LONGEST_TIMEOUT)


class Encoder:
    """Turns texts into vectors, with a model from a folder or from Hugging Face."""

    def __init__(self, model: str) -> None:
        tokenizer = Tokenizer.from_file(_find(model, "tokenizer.json"))
        tokenizer.padding, tokenizer.truncation = None, Truncation(_MOST_TOKENS)
        self._tokenizer = tokenizer.compile()
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = 1  # leaves the other processors to the application
        self._session = onnxruntime.InferenceSession(
            _find(model, *_WEIGHTS), options, providers=["CPUExecutionProvider"]
        )
        self.encode("A model that cannot run should fail now.")

    def encode(self, text: str) -> list[float]:
        """Return the mean of the vectors of a text's tokens, with the length 1.

        There are no batches, because a quantized model gives a text another vector in each.
        """
        ids = np.array([self._tokenizer.encode(text).ids], dtype=np.int64)
        known = {"input_ids": ids, "attention_mask": ids * 0 + 1, "token_type_ids": ids * 0}
        inputs = {each.name: known[each.name] for each in self._session.get_inputs()}
        vector = np.atleast_2d(self._session.run(None, inputs)[0][0]).mean(axis=0, dtype=float)
        return list((vector / np.linalg.norm(vector)).round(6).tolist())


def _find(model: str, *names: str) -> str:
    """Return the first of some files that a model has. The network is the last resort."""
    if os.path.isabs(model):
        for name in names:
            if Path(model, name).is_file():
                return str(Path(model, name))
    else:
        revision = DEFAULT_REVISION if model == DEFAULT_MODEL else None
        for name in names:
            with suppress(LocalEntryNotFoundError):
                return hf_hub_download(model, name, revision=revision, local_files_only=True)
        for name in names:
            with suppress(RemoteEntryNotFoundError):
                return hf_hub_download(model, name, revision=revision)
    raise FileNotFoundError(f"it has no file {' or '.join(names)}")
