"""What a worker of Ray does with its chunk of seeds."""
import json

from wavetank import on_ray


def test_a_chunk_tells_its_runs():
    answers, files = on_ray.play(1, 3)
    assert json.loads(answers)["runs"] == 3 and not files


def test_what_is_found_comes_back_with_its_recording(tmp_path, monkeypatch):
    # No seed fails, so the search gets a workload that does.
    workload = tmp_path / "wrong.textproto"
    workload.write_text('step { create_topic { name: "t" } } step { partition { topic: "t" } expect { hw: 1 } }')
    run = on_ray.subprocess.run
    monkeypatch.setattr(on_ray.subprocess, "run", lambda words, **how: run(
        [*words[:2], "--sweep", "--workload", workload, *words[words.index("--jobs"):]], **how))
    _, files = on_ray.play(1, 1)
    assert sorted(name.rpartition(".")[2] for name in files) == ["textproto", "wtj"]
