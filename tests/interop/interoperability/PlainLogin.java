// The recipes name kafka-clients 3.4.0, whose own handler calls Subject.getSubject, which throws on Java 25.
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

public final class PlainLogin implements AuthenticateCallbackHandler {
  private Map<String, ?> options;

  @Override
  public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
    options = entries.getFirst().getOptions();
  }

  @Override
  public void handle(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        name.setName((String) options.get("username"));
      } else if (callback instanceof PasswordCallback password) {
        password.setPassword(((String) options.get("password")).toCharArray());
      }
    }
  }

  @Override
  public void close() {}
}
