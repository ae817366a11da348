package wavetank;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings with which Kafka's own client reaches a secured cluster. */
final class ClientSecurity {
  // An attached cluster reveals no login, and any other only that of the alphabetically first user. These patterns
  // search the arguments, which are joined with NUL.
  private static final Pattern USER = Pattern.compile("--sasl-user[\0=]([^:\0]*):([^\0]*)");
  private static final Pattern MECHANISMS =
      Pattern.compile("(?:--sasl-mechanisms[\0=]|sasl\\.enabled\\.mechanisms=)([^\0]*)");
  private static final Pattern FOREIGN_AUTHORITY = Pattern.compile("--tls-ca|tlsTrustCertsFilePath=");
  private static final Pattern PASSWORD_MECHANISM = Pattern.compile("PLAIN|SCRAM-SHA-\\d+");
  // Since Kafka 4.0, a client fetches tokens only from the URLs in this system property.
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  private static final String SECURITY = "org.apache.kafka.common.security.";

  private ClientSecurity() {}

  static Map<String, Object> settings(Answer addresses, List<String> arguments) {
    Map<String, Object> config = new LinkedHashMap<>();
    String protocol = addresses.optionalText("security_protocol");
    if (protocol == null) return config;
    config.put("security.protocol", protocol);
    String words = String.join("\0", arguments);
    Map<String, String> tls = tls(addresses, words);
    config.putAll(tls);
    Matcher given = USER.matcher(words);
    boolean isGiven = given.find();
    String user = isGiven ? given.group(1) : addresses.optionalText("sasl_username");
    String password = isGiven ? given.group(2) : addresses.optionalText("sasl_password");
    if (!protocol.startsWith("SASL") || user == null) return config;

    Matcher enabled = MECHANISMS.matcher(words);
    String mechanisms = addresses.optionalText("sasl_mechanism");
    if (mechanisms == null) mechanisms = enabled.find() ? enabled.group(1) : "PLAIN";
    Matcher withPassword = PASSWORD_MECHANISM.matcher(mechanisms);
    if (withPassword.find()) {
      String module = withPassword.group().equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
      config.put("sasl.mechanism", withPassword.group());
      config.put("sasl.jaas.config", jaas(module, Map.of("username", user, "password", password)));
    } else if (addresses.optionalText("oauth_token_url") != null) {
      // The login reads the TLS settings for the token endpoint from its own options.
      Map<String, String> options = new LinkedHashMap<>(tls);
      options.putAll(Map.of("clientId", user, "clientSecret", password));
      config.put("sasl.mechanism", "OAUTHBEARER");
      config.put("sasl.jaas.config", jaas("oauthbearer.OAuthBearerLoginModule", options));
      config.put("sasl.login.callback.handler.class", SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler");
      config.put("sasl.oauthbearer.token.endpoint.url", addresses.optionalText("oauth_token_url"));
      setAllowed(addresses.optionalText("oauth_token_url"), true);
    }
    return config;
  }

  /** Undoes the change that {@link #settings} has made to the system properties. */
  static void disallowTokenUrl(Answer addresses) {
    if (addresses.optionalText("oauth_token_url") != null) setAllowed(addresses.optionalText("oauth_token_url"), false);
  }

  private static Map<String, String> tls(Answer addresses, String words) {
    Map<String, String> config = new LinkedHashMap<>();
    String authority = addresses.optionalText("tls_ca");
    // The file of an attached cluster may be on another machine.
    if (authority != null && Files.exists(Path.of(authority))) {
      config.put("ssl.truststore.type", "PEM");
      config.put("ssl.truststore.location", authority);
    }
    if (addresses.optionalText("tls_client") != null && !FOREIGN_AUTHORITY.matcher(words).find()) {
      config.put("ssl.keystore.type", "PEM");
      config.put("ssl.keystore.location", addresses.optionalText("tls_client"));
    }
    return config;
  }

  private static String jaas(String module, Map<String, String> options) {
    StringBuilder text = new StringBuilder(SECURITY + module + " required");
    options.forEach((name, value) ->
        text.append(" " + name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\""));
    return text + ";";
  }

  private static synchronized void setAllowed(String url, boolean isAllowed) {
    List<String> urls = new ArrayList<>(List.of(System.getProperty(ALLOWED_URLS, "").split(",")));
    urls.removeAll(List.of("", url));
    if (isAllowed) urls.add(url);
    if (urls.isEmpty()) {
      System.clearProperty(ALLOWED_URLS);
    } else {
      System.setProperty(ALLOWED_URLS, String.join(",", urls));
    }
  }
}
