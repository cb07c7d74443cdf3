package io.cairn.spring;

import io.cairn.client.CairnClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code cairn.*} properties.
 *
 * @param endpoints Peers, as host:port, http://host:port or https://host:port. One endpoint is enough. With more than
 *     one, the client can fail over.
 * @param user User to authenticate as. If not set, the client does not log in.
 * @param password Password of the user.
 * @param requestTimeout Timeout for one call, including retries.
 * @param connectTimeout Timeout for finding a reachable endpoint.
 * @param tls TLS certificates.
 * @param listener Settings of all listeners.
 * @param listeners Settings of single listeners, by the name of their cursor.
 */
@ConfigurationProperties("cairn")
record CairnProperties(
        @DefaultValue("127.0.0.1:2379") List<String> endpoints,
        @Nullable String user,
        @DefaultValue("") String password,
        @DefaultValue("7s") Duration requestTimeout,
        @DefaultValue("2s") Duration connectTimeout,
        @DefaultValue Tls tls,
        @NestedConfigurationProperty @Nullable ListenerProperties listener,
        @Nullable Map<String, ListenerProperties> listeners) {
    /**
     * TLS files.
     *
     * @param trustedCa CA certificates for verifying servers (PEM). Defaults to the system trust store.
     * @param certificate Client certificate to present to servers (PEM).
     * @param key Private key of the client certificate (PEM).
     */
    record Tls(
            @Nullable Path trustedCa,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /** @throws IllegalArgumentException if a property is invalid */
    CairnClient.Builder client() {
        CairnClient.Builder client =
                CairnClient.builder(endpoints).requestTimeout(requestTimeout).connectTimeout(connectTimeout);
        if (user != null) {
            client.user(user, password);
        }
        if (tls.trustedCa != null) {
            client.trust(tls.trustedCa);
        }
        if ((tls.certificate == null) != (tls.key == null)) {
            throw new IllegalArgumentException("set both cairn.tls.certificate and cairn.tls.key, or neither");
        }
        if (tls.certificate != null && tls.key != null) {
            client.certificate(tls.certificate, tls.key);
        }
        return client;
    }
}
