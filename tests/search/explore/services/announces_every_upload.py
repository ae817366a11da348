"""The happy-path test of thumbnailer.py, to which it passes its argument."""
import os
import pathlib
import subprocess
import sys
import time

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ResourceType

UPLOADS = ["cat", "dog", "owl"]

address = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
admin = AdminClient(address)
earliest = ConfigEntry("share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
group = ConfigResource(ResourceType.GROUP, "thumbnailer", incremental_configs=[earliest])
admin.incremental_alter_configs([group])[group].result(30)
uploads = Producer(address)
for upload in UPLOADS:
    uploads.produce("uploads", upload, upload)
assert uploads.flush(30) == 0
thumbnails = Consumer({**address, "group.id": "reader", "auto.offset.reset": "earliest"})
thumbnails.subscribe(["thumbnails"])
service = subprocess.Popen([sys.executable, pathlib.Path(__file__).with_name("thumbnailer.py"), sys.argv[1]])
try:
    announced = set()
    deadline = time.monotonic() + 60
    while len(announced) < len(UPLOADS):
        assert time.monotonic() < deadline, announced
        if (thumbnail := thumbnails.poll(0.2)) is not None and not thumbnail.error():
            announced.add(thumbnail.value())
finally:
    service.terminate()
    thumbnails.close()
