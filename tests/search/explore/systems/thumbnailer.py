"""A sample service that takes uploads from a share group and announces a thumbnail for each.

With the argument "buggy" it accepts an upload before its announcement is written.
"""
import os
import sys

from confluent_kafka import AcknowledgeType, Producer, ShareConsumer

buggy = sys.argv[1] == "buggy"
address = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
uploads = ShareConsumer({**address, "group.id": "thumbnailer", "share.acknowledgement.mode": "explicit"})
uploads.subscribe(["uploads"])
thumbnails = Producer({**address, "enable.idempotence": True})


def announce(upload):
    errors = []
    thumbnails.produce("thumbnails", upload.value() + b".png", upload.key(),
                       on_delivery=lambda error, _: errors.append(error))
    thumbnails.flush()
    return errors[0] is None


while True:
    batch = list(uploads.poll(0.2))
    for upload in batch:
        is_done = buggy or announce(upload)
        uploads.acknowledge(upload, AcknowledgeType.ACCEPT if is_done else AcknowledgeType.RELEASE)
    if batch:
        uploads.commit_sync()
    if buggy:
        for upload in batch:
            announce(upload)
