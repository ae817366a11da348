import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;

/** An EXTERNAL schema of users. It takes the registry's settings itself, because ClientBuilder has no place for them. */
record Users(Map<String, String> schemaProperties) implements Schema<Users.User> {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String URL = "schema.registry.url";
  private static final String DEFINITION = """
      {"type":"object","properties":{"name":{"type":"string"},"age":{"type":"integer"}}}""";
  private static final int HEADER_BYTES = 5;

  record User(String name, int age) {}

  @Override
  public SchemaInfo getSchemaInfo() {
    return SchemaInfo.builder().name("users").type(SchemaType.EXTERNAL).schema(new byte[0]).build();
  }

  @Override
  public byte[] encode(User user) {
    try {
      URLConnection post = open("/subjects/users-value/versions");
      post.setDoOutput(true);
      post.setRequestProperty("Content-Type", "application/json");
      JSON.writeValue(post.getOutputStream(), Map.of("schemaType", "JSON", "schema", DEFINITION));
      int id = JSON.readTree(post.getInputStream()).get("id").asInt();
      byte[] text = JSON.writeValueAsBytes(user);
      return ByteBuffer.allocate(HEADER_BYTES + text.length).put((byte) 0).putInt(id).put(text).array();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  @Override
  public User decode(byte[] data) {
    try {
      JsonNode stored = JSON.readTree(open("/schemas/ids/" + ByteBuffer.wrap(data).getInt(1)).getInputStream());
      if (!JSON.readTree(stored.get("schema").asText()).equals(JSON.readTree(DEFINITION))) {
        throw new IOException("the message has another schema: " + stored);
      }
      return JSON.readValue(data, HEADER_BYTES, data.length - HEADER_BYTES, User.class);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  @Override
  public Schema<User> clone() {
    return this;
  }

  private URLConnection open(String path) throws IOException {
    return URI.create(schemaProperties.get(URL) + path).toURL().openConnection();
  }

  /** The arguments are Pulsar's URL, and the registry's URLs for the producer and for the consumer. */
  public static void main(String[] urls) throws IOException {
    try (var client = PulsarClient.builder().serviceUrl(urls[0]).build();
        var producer = client.newProducer(new Users(Map.of(URL, urls[1]))).topic("users").create();
        var consumer = client.newConsumer(new Users(Map.of(URL, urls[2]))).topic("users").subscriptionName("mail")
            .subscribe()) {
      for (int age = 0; age < 10; age++) {
        producer.send(new User("user " + age, age));
      }
      for (int count = 0; count < 10; count++) {
        var message = consumer.receive(2, TimeUnit.MINUTES);
        User user = message.getValue();
        System.out.println(user.name() + " is " + user.age());
        consumer.acknowledge(message);
      }
    }
  }
}
