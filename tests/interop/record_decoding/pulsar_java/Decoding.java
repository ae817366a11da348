import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Field;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.SourceContext;
import com.google.protobuf.Type;
import com.google.protobuf.util.JsonFormat;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.KeyValue;
import org.apache.pulsar.common.schema.KeyValueEncodingType;

/** Compares with the schemas that only Pulsar's Java client has. See ../test_record_decoding.py. */
public class Decoding {
  static final int COUNT = 200;
  static final Gson GSON = new Gson();
  static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().includingDefaultValueFields();

  static PulsarClient client;
  static String control;
  static Random draw;
  static int topics;

  public static class Order {
    public long id;
    public String note;
  }

  /** Each stored record must agree with the value that a reader gets from the same message. */
  static <T> void compare(Schema<T> schema, Supplier<T> make, BiPredicate<JsonObject, T> agrees) throws Exception {
    String topic = "java-" + topics++;
    try (Producer<T> producer = client.newProducer(schema).topic(topic).sendTimeout(0, TimeUnit.SECONDS).create()) {
      for (int i = 0; i < COUNT; i++) {
        producer.sendAsync(make.get());
      }
      producer.flush();
    }
    HttpRequest request = HttpRequest.newBuilder(URI.create(control + "/v1/topics/" + topic + "/records")).build();
    JsonArray records = JsonParser.parseString(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body())
        .getAsJsonObject().getAsJsonArray("records");
    try (Reader<T> reader = client.newReader(schema).topic(topic).startMessageId(MessageId.earliest).create()) {
      for (int i = 0; i < COUNT; i++) {
        JsonObject record = records.get(i).getAsJsonObject();
        T real = reader.readNext().getValue();
        if (!record.has("value_json") || !agrees.test(record, real)) {
          throw new AssertionError(record + " is not " + real);
        }
      }
    }
  }

  static JsonElement json(JsonObject record, String part) {
    return JsonParser.parseString(record.get(part + "_json").getAsString());
  }

  static <T> void compareParsed(Schema<T> schema, Supplier<T> make, Function<String, T> parse) throws Exception {
    compare(schema, make, (record, real) -> real.equals(parse.apply(json(record, "value").getAsString())));
  }

  static <T extends Date> void compareDates(Schema<T> schema, Function<Long, T> make) throws Exception {
    compare(schema, () -> make.apply(instant().toEpochMilli()),
        (record, real) -> Instant.parse(json(record, "value").getAsString()).toEpochMilli() == real.getTime());
  }

  static long number() {
    return draw.nextLong() >> draw.nextInt(64);
  }

  static String text() {
    return "a\"\\\n\u00eb\u6771".substring(draw.nextInt(7));
  }

  static Instant instant() {
    return Instant.ofEpochSecond(draw.nextLong() >> 28, draw.nextBoolean() ? 0 : draw.nextInt(1_000_000_000));
  }

  static LocalDateTime localTime() {
    return LocalDateTime.ofInstant(instant(), ZoneOffset.UTC);
  }

  static void checkPrimitives() throws Exception {
    compareParsed(Schema.BOOL, draw::nextBoolean, Boolean::valueOf);
    compareParsed(Schema.INT8, () -> (byte) number(), Byte::valueOf);
    compareParsed(Schema.INT16, () -> (short) number(), Short::valueOf);
    compareParsed(Schema.INT32, () -> (int) number(), Integer::valueOf);
    compareParsed(Schema.INT64, Decoding::number, Long::valueOf);
    compareParsed(Schema.FLOAT, () -> Float.intBitsToFloat((int) number()), Float::valueOf);
    compareParsed(Schema.DOUBLE, () -> Double.longBitsToDouble(number()), Double::valueOf);
    compareParsed(Schema.INSTANT, Decoding::instant, Instant::parse);
    compareParsed(Schema.LOCAL_DATE, () -> localTime().toLocalDate(), LocalDate::parse);
    compareParsed(Schema.LOCAL_TIME, () -> localTime().toLocalTime(), LocalTime::parse);
    compareParsed(Schema.LOCAL_DATE_TIME, Decoding::localTime, LocalDateTime::parse);
    compareDates(Schema.DATE, Date::new);
    compareDates(Schema.TIME, java.sql.Time::new);
    compareDates(Schema.TIMESTAMP, java.sql.Timestamp::new);
  }

  static KeyValue<Long, Order> pair() {
    Order order = new Order();
    order.id = number();
    order.note = draw.nextBoolean() ? null : text();
    return new KeyValue<>(number(), order);
  }

  static boolean isPair(JsonElement key, JsonElement value, KeyValue<Long, Order> real) {
    return key.getAsLong() == real.getKey()
        && GSON.toJson(GSON.fromJson(value, Order.class)).equals(GSON.toJson(real.getValue()));
  }

  static void checkPairs() throws Exception {
    compare(Schema.KeyValue(Schema.INT64, Schema.AVRO(Order.class), KeyValueEncodingType.SEPARATED), Decoding::pair,
        (record, real) -> isPair(json(record, "key"), json(record, "value"), real));
    compare(Schema.KeyValue(Schema.INT64, Schema.JSON(Order.class), KeyValueEncodingType.INLINE), Decoding::pair,
        (record, real) -> {
          JsonObject both = json(record, "value").getAsJsonObject();
          return isPair(both.get("key"), both.get("value"), real);
        });
  }

  // The messages Field and Type come with Protobuf's library, so nothing has to be generated.
  static Field field() {
    return Field.newBuilder().setKindValue(draw.nextInt(19)).setNumber((int) number()).setName(text())
        .setPacked(draw.nextBoolean()).build();
  }

  static Type type() {
    Type.Builder type = Type.newBuilder().setName(text());
    for (int count = draw.nextInt(4); count > 0; count--) {
      type.addFields(field()).addOneofs(text());
    }
    return (draw.nextBoolean() ? type : type.setSourceContext(SourceContext.newBuilder().setFileName(text()))).build();
  }

  static JsonElement printed(JsonFormat.Printer printer, MessageOrBuilder message) {
    try {
      return JsonParser.parseString(printer.print(message));
    } catch (InvalidProtocolBufferException error) {
      throw new AssertionError(error);
    }
  }

  static void checkProtobuf() throws Exception {
    compare(Schema.PROTOBUF_NATIVE(Type.class), Decoding::type,
        (record, real) -> json(record, "value").equals(printed(PRINTER, real)));
    // A PROTOBUF schema does not say which fields have presence, so those that are not on the wire are left out.
    JsonFormat.Printer sparse = JsonFormat.printer().preservingProtoFieldNames().printingEnumsAsInts();
    compare(Schema.PROTOBUF(Field.class), Decoding::field, (record, real) -> {
      JsonObject wanted = printed(sparse, real).getAsJsonObject();
      wanted.add("options", new JsonArray());
      return json(record, "value").equals(wanted);
    });
  }

  public static void main(String[] arguments) throws Exception {
    JsonObject about = JsonParser.parseString(arguments[0]).getAsJsonObject();
    control = about.get("control").getAsString();
    draw = new Random(Long.parseLong(arguments[1]));
    try (PulsarClient opened = PulsarClient.builder().serviceUrl(about.get("pulsar").getAsString())
        .operationTimeout(300, TimeUnit.SECONDS).build()) {
      client = opened;
      checkProtobuf();
      checkPairs();
      checkPrimitives();
    }
    System.out.println(COUNT + " messages of each of " + topics + " schemas agree");
  }
}
