"""Just enough of librdkafka for the sample service and its test, through ctypes."""
import ctypes
import os
from ctypes import POINTER, c_char_p, c_int, c_int32, c_int64, c_size_t, c_void_p

LIBRARY = "librdkafka.so.1"
try:
    ctypes.CDLL(LIBRARY)
except OSError:
    LIBRARY = None
PRODUCER, CONSUMER, ANY_PARTITION, COPY = 0, 1, -1, 2


class Message(ctypes.Structure):
    _fields_ = [("error", c_int), ("topic", c_void_p), ("partition", c_int32), ("payload", c_void_p),
                ("size", c_size_t), ("key", c_void_p), ("key_size", c_size_t), ("offset", c_int64)]


def call(name, *arguments, returns=c_int):
    function = getattr(ctypes.CDLL(LIBRARY), "rd_kafka_" + name)
    function.restype = returns
    result = function(*arguments)
    return c_void_p(result) if returns is c_void_p else result


def connect(kind, settings):
    """Every client keeps the default client id, as most applications do."""
    configuration = call("conf_new", returns=c_void_p)
    for name, value in {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], **settings}.items():
        call("conf_set", configuration, name.encode(), value.encode(), None, c_size_t(0))
    return call("new", kind, configuration, None, c_size_t(0), returns=c_void_p)


class Producer:
    def __init__(self, topic):
        self.client = connect(PRODUCER, {"enable.idempotence": "true"})
        self.topic = call("topic_new", self.client, topic.encode(), None, returns=c_void_p)

    def send(self, key, value):
        call("produce", self.topic, ANY_PARTITION, COPY, c_char_p(value), c_size_t(len(value)), c_char_p(key),
             c_size_t(len(key)), None)
        call("flush", self.client, -1)


class Consumer:
    def __init__(self, group, topic, start="earliest"):
        settings = {"group.id": group, "auto.offset.reset": start, "enable.auto.commit": "false"}
        self.client = connect(CONSUMER, settings)
        topics = call("topic_partition_list_new", 1, returns=c_void_p)
        call("topic_partition_list_add", topics, topic.encode(), ANY_PARTITION, returns=c_void_p)
        call("subscribe", self.client, topics)
        self.last = None

    def poll(self, timeout_ms):
        """Returns the key and value of the next record, or None."""
        self.last = call("consumer_poll", self.client, timeout_ms, returns=POINTER(Message))
        if not self.last or self.last.contents.error != 0:
            return None
        record = self.last.contents
        return ctypes.string_at(record.key, record.key_size), ctypes.string_at(record.payload, record.size)

    def receive(self):
        while not (record := self.poll(100)):
            pass
        return record

    def commit(self):
        call("commit_message", self.client, self.last, 0)
