package io.cairn.api.channel;

import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A client's TLS settings.
 *
 * @param authorities trusted CA certificates; null for the system trust store
 * @param certificate the client certificate, paired with {@code key}; null for none
 * @param skipsVerification whether to skip server verification
 */
public record Tls(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key,
        boolean skipsVerification) {
    public static final Tls DEFAULT = new Tls(null, null, null, false);

    /** @throws IllegalArgumentException if a file is missing or invalid */
    public SslContext context() {
        return new ReloadingSslContext(this);
    }
}
