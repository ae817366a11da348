// The serializers of @confluentinc/schemaregistry. test_schema_registry.py describes the commands and their results.
import { createInterface } from "node:readline";
import { createRequire } from "node:module";

// The serializers load the CommonJS build of the Protobuf library, so this program must use the same one.
const require = createRequire(import.meta.url);
const serde = require("@confluentinc/schemaregistry");
const { create, createFileRegistry, fromJson } = require("@bufbuild/protobuf");
const { FileDescriptorProtoSchema } = require("@bufbuild/protobuf/wkt");
const { Kafka, Partitioners, logLevel } = require("kafkajs");

const [bootstrap, registryUrl] = process.argv.slice(2);
const kafka = new Kafka({ brokers: bootstrap.split(","), logLevel: logLevel.NOTHING });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const serializers = new Map();

function newRegistryClient() {
  return new serde.SchemaRegistryClient({ baseURLs: [registryUrl], maxRetries: 0 });
}

async function newSerializer(topic, schema) {
  const client = newRegistryClient();
  if (schema.type === "PROTOBUF") {
    const file = fromJson(FileDescriptorProtoSchema, schema.descriptor);
    const order = createFileRegistry(file, () => undefined).getMessage("shop.Order");
    const serializer = new serde.ProtobufSerializer(client, serde.SerdeType.VALUE, { autoRegisterSchemas: true });
    serializer.registry.add(order);
    return (value) => serializer.serialize(topic, create(order, value));
  }
  // These two would derive a schema from each value, so applications register theirs and name its id.
  const useSchemaId = await client.register(`${topic}-value`, { schemaType: schema.type, schema: schema.text });
  const Serializer = schema.type === "AVRO" ? serde.AvroSerializer : serde.JsonSerializer;
  const serializer = new Serializer(client, serde.SerdeType.VALUE, { useSchemaId, validate: true });
  return (value) => serializer.serialize(topic, value);
}

async function produce({ topic, schema, value }) {
  const key = topic + schema.text;
  if (!serializers.has(key)) serializers.set(key, await newSerializer(topic, schema));
  await producer.send({ topic, messages: [{ value: await serializers.get(key)(value) }] });
  return {};
}

async function consume({ schemas, count }) {
  const consumer = kafka.consumer({ groupId: "node", maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: Object.keys(schemas), fromBeginning: true });
  const records = [];
  await new Promise((resolve, reject) => {
    const eachMessage = async (record) => {
      if (records.push(record) === count) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();

  const client = newRegistryClient();
  const classes = { AVRO: serde.AvroDeserializer, JSON: serde.JsonDeserializer, PROTOBUF: serde.ProtobufDeserializer };
  const values = {};
  for (const { topic, message } of records) {
    const deserializer = new classes[schemas[topic].type](client, serde.SerdeType.VALUE, {});
    const value = { ...(await deserializer.deserialize(topic, message.value)) };
    delete value.$typeName;
    (values[topic] ??= []).push(value);
  }
  return { values };
}

await producer.connect();
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  const run = { produce, consume }[command.name];
  const result = await run(command).catch((error) => ({ error: String(error), status: error.status ?? 0 }));
  console.log(JSON.stringify(result));
}
await producer.disconnect();
