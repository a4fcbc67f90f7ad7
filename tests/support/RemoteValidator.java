import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/** A Kafka broker plugin that lets the test's HTTP server judge each OAUTHBEARER token and see its extensions. */
public class RemoteValidator implements AuthenticateCallbackHandler {
    record Token(String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs) implements OAuthBearerToken {}

    private static boolean post(String path, String body) throws IOException {
        var connection = (HttpURLConnection) URI.create(System.getProperty("validator.url") + path).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes());
        return connection.getResponseCode() == 200;
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerExtensionsValidatorCallback extensions) {
                post("/extensions", new TreeMap<>(extensions.inputExtensions().map()).toString());
            } else if (callback instanceof OAuthBearerValidatorCallback login) {
                if (post("/msk", login.tokenValue())) {
                    login.token(new Token(login.tokenValue(), Set.of(), System.currentTimeMillis() + 900_000, "iam", null));
                } else {
                    login.error("invalid_token", null, null);
                }
            }
        }
    }

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void close() {}
}
