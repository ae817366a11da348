package wavetank;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A request or a response of {@link Api}, which is a JSON object. */
public abstract class ApiObject {
  private final Map<String, Object> fields = new LinkedHashMap<>();

  ApiObject() {}

  ApiObject(Object json) {
    fields.putAll(mapOf(ApiObject::asObject).apply(json));
  }

  /** Returns the fields by their names in JSON. */
  public final Map<String, Object> fields() {
    return Collections.unmodifiableMap(fields);
  }

  @Override
  public final boolean equals(Object other) {
    return other != null && other.getClass() == getClass() && ((ApiObject) other).fields.equals(fields);
  }

  @Override
  public final int hashCode() {
    return fields.hashCode();
  }

  @Override
  public final String toString() {
    return Json.write(fields);
  }

  final void set(String name, Object value) {
    if (value == null) {
      fields.remove(name);
    } else {
      fields.put(name, plain(value));
    }
  }

  final <T> T get(String name, Function<Object, T> convert) {
    return converted(fields.get(name), convert);
  }

  private static Object plain(Object value) {
    if (value instanceof ApiObject object) return object.fields();
    if (value instanceof List<?> list) return list.stream().map(ApiObject::plain).toList();
    return value;
  }

  private static <T> T converted(Object json, Function<Object, T> convert) {
    return json == null ? null : convert.apply(json);
  }

  static <T> Function<Object, List<T>> listOf(Function<Object, T> convert) {
    return json -> ((List<?>) json).stream().map(item -> converted(item, convert)).toList();
  }

  static <T> Function<Object, Map<String, T>> mapOf(Function<Object, T> convert) {
    return json -> {
      Map<String, T> entries = new LinkedHashMap<>();
      ((Map<?, ?>) json).forEach((key, item) -> entries.put((String) key, converted(item, convert)));
      return entries;
    };
  }

  static Boolean asBoolean(Object json) {
    return (Boolean) json;
  }

  static Integer asInteger(Object json) {
    return ((Number) json).intValue();
  }

  static Long asLong(Object json) {
    return ((Number) json).longValue();
  }

  static String asString(Object json) {
    return (String) json;
  }

  static Object asObject(Object json) {
    return json;
  }
}
