package wavetank;

import java.util.List;
import java.util.Map;

/**
 * An object in an answer of the control API. Asking for a field that it lacks, or for one of another type, throws.
 * {@link #fields} says whether an optional one is there.
 */
public record Answer(Map<String, Object> fields) {
  /** A whole number such as {@code leo}. */
  public long number(String name) {
    return field(name, Number.class).longValue();
  }

  /** A text such as {@code state}. It is null only if the field's value is null. */
  public String text(String name) {
    return fields.containsKey(name) && fields.get(name) == null ? null : field(name, Object.class).toString();
  }

  /** A list of objects such as {@code members}. */
  @SuppressWarnings("unchecked")
  public List<Answer> list(String name) {
    List<Map<String, Object>> items = field(name, List.class);
    return items.stream().map(Answer::new).toList();
  }

  /** Returns null for a field that is not there. */
  String optionalText(String name) {
    return fields.containsKey(name) ? text(name) : null;
  }

  private <T> T field(String name, Class<T> type) {
    if (type.isInstance(fields.get(name))) return type.cast(fields.get(name));
    throw new WavetankException("not_found", fields.containsKey(name)
        ? "The field '" + name + "' is no " + type.getSimpleName() + ", but " + fields.get(name) + "."
        : "The answer has no field '" + name + "', but " + String.join(", ", fields.keySet()) + ".");
  }

  @Override
  public String toString() {
    return Json.write(fields);
  }
}
