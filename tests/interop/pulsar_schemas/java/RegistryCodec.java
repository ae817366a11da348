import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/** Writes and reads Avro records in the schema registry's framing: a zero, the schema's id, and the data. */
record RegistryCodec(String url, String subject, Schema readerSchema) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int HEADER_BYTES = 5;

  byte[] encode(GenericRecord value) {
    try {
      int id = call("/subjects/" + subject + "/versions", Map.of("schema", value.getSchema().toString()))
          .get("id").asInt();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(ByteBuffer.allocate(HEADER_BYTES).putInt(1, id).array());
      new GenericDatumWriter<GenericRecord>(value.getSchema())
          .write(value, EncoderFactory.get().directBinaryEncoder(out, null));
      return out.toByteArray();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  GenericRecord decode(byte[] data) {
    try {
      String text = call("/schemas/ids/" + ByteBuffer.wrap(data).getInt(1), null).get("schema").asText();
      return new GenericDatumReader<GenericRecord>(new Schema.Parser().parse(text), readerSchema)
          .read(null, DecoderFactory.get().binaryDecoder(data, HEADER_BYTES, data.length - HEADER_BYTES, null));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Sends a POST, or a GET if there is no body. */
  private JsonNode call(String path, Object body) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    if (body != null) {
      connection.setDoOutput(true);
      connection.setRequestProperty("Content-Type", "application/vnd.schemaregistry.v1+json");
      JSON.writeValue(connection.getOutputStream(), body);
    }
    if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException("the registry responded with " + connection.getResponseCode());
    }
    return JSON.readTree(connection.getInputStream());
  }
}
