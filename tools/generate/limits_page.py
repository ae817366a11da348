"""Writes the page of limits, with each value read from the constant that enforces it."""
from __future__ import annotations

import math
import pathlib
import re

from model import SOURCES_NOTICE

# Each limit has a description, a source file, the name of a constant in it, and the result of exceeding it.
LIMITS = {
    "The cluster": [
        ("Brokers", "sim/cluster/options.h", "kMaxBrokers", "The cluster does not start."),
        ("Controllers", "sim/cluster/options.h", "kMaxControllers", "The cluster does not start."),
        ("Bookies", "sim/cluster/options.h", "kMaxBookies", "The cluster does not start."),
        ("Listeners", "sim/cluster/security_listeners.cc", "kMaxListeners", "The cluster does not start."),
        ("A topic's name, in characters", "sim/controller/names.h", "kMaxTopicNameBytes", "It is rejected."),
        ("ACLs", "sim/controller/planner_acls.cc", "kMaxAcls", "Further ones are rejected."),
        ("Subtopologies of a streams group", "sim/kafka/groups/streams/topology.cc", "kMaxSubtopologies",
         "`STREAMS_INVALID_TOPOLOGY`"),
        ("Tasks of a streams group", "sim/kafka/groups/streams/topology.cc", "kMaxTasks",
         "`STREAMS_INVALID_TOPOLOGY`"),
        ("Different warnings", "sim/kernel/warnings.h", "kMaxNames", "The others are only counted."),
    ],
    "Timelines and results": [
        ("Events of a running cluster", "harness/core/timeline/timeline.h", "most_events", "The oldest are counted."),
        ("Events of a report", "harness/core/report/run_report.h", "most_events", "The oldest are counted."),
        ("Events below a failed test", "harness/core/timeline/timeline.cc", "kMostLines", "The oldest are counted."),
        ("Earlier important events on the live page", "harness/core/timeline/event.cc", "kMostImportant",
         "The oldest are dropped."),
        ('Steps of "For your test"', "harness/core/report/pages/live_steps.js", "mostSteps", "The oldest are dropped."),
        ("Sentences of one kind in a diagnosis", "harness/core/diagnosis/trouble.cc", "kMostSentencesOfKind",
         "The last one counts the rest."),
        ("Pairs of a reader and a partition in the deliveries", "sim/cluster/deliveries/tracks.h",
         "kMostTracks", "The query fails with `incomplete`."),
        ("Incidents of one kind", "sim/cluster/incident_list.h", "kMostOfKind", "The query fails with `incomplete`."),
        ("A name in an incident", "sim/cluster/incident_list.h", "kLongestName_bytes", "It is cut."),
        ("Differences that a replay lists", "harness/core/journal/replay.h", "kMostListed", "The others are counted."),
        ("Records that `read_records` returns for a partition", "sim/cluster/commands/partition_tasks.h",
         "kMaxRecordsAtOnce", "The field `more` says where to read on."),
        ("Their approximate size", "sim/cluster/commands/read_records.cc", "kMaxPage_bytes",
         "The field `more` says where to read on."),
    ],
    "Files": [
        ("A file for `--config`", "harness/host/config/config_file.cc", "kMaxFile_bytes", "It is rejected."),
        ("A key store", "harness/host/config/key_stores.cc", "kMostStore_bytes", "The cluster does not start."),
        ("Keys of a JWKS file", "harness/host/config/key_sets.cc", "kMostSetKeys", "The cluster does not start."),
        ("A key of Pulsar's token provider", "harness/host/config/pulsar_settings.cc", "kMostKey_bytes",
         "It is rejected."),
        ("A scenario, or a file for `--merge`", "harness/core/journal/text_file.h", "kMostTextFile_bytes",
         "It is rejected."),
        ("A line of a history or of a `fuzz` result", "harness/core/journal/text_file.h", "kMostLine_bytes",
         "It is rejected."),
    ],
    "Campaigns": [
        ("Calls during which no time passes", "harness/campaign/campaign_run.cc", "kMostCallsAtOnce",
         "`liveness.program`"),
        ("Starts of one service in a run", "harness/process/services/succession.h", "kMaxStarts",
         "The run fails."),
    ],
    "Pulsar": [
        ("Messages that a batch claims to have", "sim/formats/records/pulsar_entry.cc", "kMostMessages",
         "It is rejected."),
        ("Stored gaps between acknowledged messages, whatever the setting", "sim/pulsar/policies/broker_settings.h",
         "kMostAckRanges", "Later messages are delivered again after a failover."),
        ("Schema versions of a topic", "sim/pulsar/schemas/admission.h", "kMaxSchemaVersions",
         "`IncompatibleSchema`, or 422 for an upload"),
        ("A schema with its properties", "sim/registry/schema.h", "kMaxSchema_bytes",
         "`IncompatibleSchema`, or 422 for an upload"),
        ("Nested KEY_VALUE schemas", "sim/pulsar/schemas/parsed.cc", "kMaxKeyValueDepth",
         "`IncompatibleSchema`, or 422 for an upload"),
        ("Open transactions of a coordinator", "sim/pulsar/transactions/coordinator.cc", "kMostOngoing",
         "`TooManyRequests`"),
        ("Complete transactions that `transaction()` finds at a coordinator", "sim/pulsar/transactions/coordinator.cc",
         "kMostRecent", "The oldest are forgotten."),
        ("Partition and subscription names in a transaction", "sim/pulsar/transactions/transaction.cc",
         "kMostNames_bytes", "`NotAllowedError`"),
    ],
    "The schema registry": [
        ("A schema's text, as sent and as stored", "sim/registry/schema.h", "kMaxSchema_bytes", "42209"),
        ("A schema with its references and metadata, or a configuration", "sim/registry/limits.h", "kMaxRecord_bytes",
         "42209"),
        ("A subject's name with its context", "sim/registry/limits.h", "kMaxName_bytes", "42208"),
        ("Versions of a subject", "sim/registry/limits.h", "kMaxVersions", "42205"),
        ("The whole registry", "sim/registry/limits.h", "kMaxStored_bytes", "42205"),
        ("Its schemas, versions, contexts and settings", "sim/registry/limits.h", "kMaxRecords", "42205"),
        ("A response of `GET /schemas`", "sim/registry/limits.h", "kMaxListed_bytes",
         "42205; `offset` and `limit` select a part."),
        ("References of a schema", "sim/registry/limits.h", "kMaxReferences", "42201"),
        ("Nesting of references", "sim/registry/limits.h", "kMaxReferenceDepth", "42201"),
        ("The text of all references of a schema", "sim/registry/limits.h", "kMaxReferencedText_bytes", "42201"),
        ("Nesting of JSON", "sim/registry/json/value.h", "max_depth", "42201"),
        ("Avro: a name", "sim/registry/avro/budget.h", "kMaxName_bytes", "42201"),
        ("Avro: steps of a parse or a comparison", "sim/registry/avro/budget.h", "kMaxSteps", "42201"),
        ("Avro: nested types in a comparison", "sim/registry/avro/budget.h", "kMaxDepth", "42201"),
        ("JSON Schema: subschemas, with the referenced ones", "sim/registry/json_schema/limits.h", "kMaxSubschemas",
         "42201"),
        ("JSON Schema: patterns", "sim/registry/json_schema/limits.h", "kMaxPatterns_bytes", "42201"),
        ("JSON Schema: a URI", "sim/registry/json_schema/limits.h", "kMaxUri_bytes", "42201"),
        ("JSON Schema: steps of a comparison", "sim/registry/json_schema/limits.h", "kMaxComparisonSteps", "42201"),
        ("JSON Schema: levels of a comparison", "sim/registry/json_schema/limits.h", "kMaxComparisonDepth", "42201"),
        ("Protobuf: nested messages", "sim/registry/protobuf/limits.h", "kMaxDepth", "42201"),
        ("Protobuf: a full name", "sim/registry/protobuf/limits.h", "kMaxFullName_bytes", "42201"),
        ("Protobuf: messages, oneofs and fields in a comparison", "sim/registry/protobuf/limits.h",
         "kMaxComparisonSteps", "42201"),
        ("Differences that a rejection lists in each direction", "sim/registry/compatibility.cc", "kMaxReasons",
         "It says that there are more."),
        ("Cached schemas, which take 20 to 40 times the memory of their text", "sim/registry/limits.h",
         "kMaxCached_bytes", "The others are parsed again when needed."),
        ("Nesting of a value that is decoded or encoded", "sim/registry/values/codec.h", "kMaxValueDepth",
         "It is not converted."),
        ("The JSON of such a value, which may have 64 KiB and 1 KiB for each byte of data",
         "sim/registry/values/codec.h", "kMaxValue_bytes", "It is not converted."),
    ],
}


def _value(source: pathlib.Path, name: str) -> int:
    """Returns a constant that is written as a product of numbers, optionally shifted."""
    found = re.search(rf"\b{name} = ([^;]+);", source.read_text(encoding="utf-8"))
    expression = re.sub(r"std::\w+|[{}' U]", "", found[1]) if found else ""
    if not re.fullmatch(r"\d+(\*\d+)*(<<\d+)?", expression):
        raise ValueError(f"{source} has no plain constant {name}; correct {__file__}")
    product, _, shift = expression.partition("<<")
    return math.prod(map(int, product.split("*"))) << int(shift or 0)


def _amount(name: str, value: int) -> str:
    if not name.endswith("_bytes"):
        return f"{value:,}"
    shift, unit = next(pair for pair in ((20, "MiB"), (10, "KiB"), (0, "bytes")) if value % (1 << pair[0]) == 0)
    return f"{value >> shift:,} {unit}"


def render(root: pathlib.Path) -> str:
    lines = [f"<!-- {SOURCES_NOTICE} -->", "# Limits", "",
             "These values are read from the sources. The [command reference](commands.md) has the limits of each "
             "command's fields, and the registry's limits on definitions also apply to Pulsar's schemas."]
    for title, limits in LIMITS.items():
        lines += ["", f"## {title}", "", "| What | At most | Beyond that |", "|---|--:|---|"]
        lines += [f"| {what} | {_amount(name, _value(root / source, name))} | {beyond} |"
                  for what, source, name, beyond in limits]
    return "\n".join(lines) + "\n"
