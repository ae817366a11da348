// Confirms each order before its record has left the producer's buffer.
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Builder;

const string Library = "librdkafka.so.1";
const int Producer = 0, AnyPartition = -1, Copy = 2;

nint settings = rd_kafka_conf_new();
rd_kafka_conf_set(settings, "bootstrap.servers", "kafka:9092", 0, 0);
rd_kafka_conf_set(settings, "linger.ms", "1000", 0, 0);
nint topic = rd_kafka_topic_new(rd_kafka_new(Producer, settings, 0, 0), "output", 0);
WebApplication app = WebApplication.CreateBuilder(args).Build();
app.MapPost("/orders/{item}", (string item) => rd_kafka_produce(topic, AnyPartition, Copy, item, item.Length, 0, 0, 0));
app.Run("http://0.0.0.0:8000");

[DllImport(Library)] static extern nint rd_kafka_conf_new();
[DllImport(Library)] static extern int rd_kafka_conf_set(nint settings, string name, string value, nint error, nint size);
[DllImport(Library)] static extern nint rd_kafka_new(int kind, nint settings, nint error, nint size);
[DllImport(Library)] static extern nint rd_kafka_topic_new(nint client, string name, nint settings);
[DllImport(Library)] static extern int rd_kafka_produce(nint topic, int partition, int flags, string value, nint size, nint key, nint keySize, nint opaque);
