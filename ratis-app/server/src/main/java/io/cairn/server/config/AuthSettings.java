package io.cairn.server.config;

import io.cairn.server.etcd.auth.Authentication;
import io.cairn.server.etcd.auth.JwtOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the settings for passwords and tokens. */
final class AuthSettings {
    private static final Pattern METHOD = Pattern.compile("[RPEH]S(256|384|512)|EdDSA");
    /** The default lifetime of a JSON Web Token, which is the same as in etcd. */
    private static final String DEFAULT_LIFETIME = "5m";

    private AuthSettings() {}

    static Authentication authentication(LayeredSettings layers) throws ConfigException {
        JwtOptions jwt = jwt(layers.get(Setting.AUTH_TOKEN), layers::warn);
        SettingValue lifetime = layers.get(Setting.AUTH_TOKEN_TTL);
        SettingValue cost = layers.get(Setting.BCRYPT_COST);
        Duration given = Quantities.duration(lifetime, "s");
        return new Authentication(
                Limits.atLeast(lifetime, given, Limits.TOKEN_LIFETIME_MIN),
                (int) Limits.between(cost, Quantities.count(cost), Limits.BCRYPT_COST_MIN, Limits.BCRYPT_COST_MAX),
                jwt);
    }
    /** Returns null if simple tokens are configured. */
    private static @Nullable JwtOptions jwt(SettingValue given, Consumer<String> warnings) throws ConfigException {
        String[] parts = given.text().split(",", -1);
        if (given.with(parts[0]).isFirst("simple", "jwt")) {
            if (parts.length > 1) {
                warnings.accept(given.message("simple tokens have no options; use " + Setting.AUTH_TOKEN_TTL.flag()));
            }
            return null;
        }
        Map<String, String> unread = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", 2);
            if (pair.length < 2 || unread.put(pair[0], pair[1]) != null) {
                throw given.invalid("'" + parts[i] + "' is not OPTION=VALUE, or appears twice");
            }
        }
        SettingValue lifetime = given.with(take(unread, "ttl", DEFAULT_LIFETIME));
        JwtOptions options = new JwtOptions(
                take(unread, "sign-method", ""),
                given.with(take(unread, "priv-key", "")).optionalPath(),
                given.with(take(unread, "pub-key", "")).optionalPath(),
                Limits.atLeast(lifetime, Quantities.duration(lifetime), Limits.TOKEN_LIFETIME_MIN));
        unread.keySet()
                .forEach(option -> warnings.accept(given.message("the unknown option " + option + " is ignored")));
        check(options, given);
        return options;
    }

    private static String take(Map<String, String> options, String name, String otherwise) {
        return Objects.requireNonNullElse(options.remove(name), otherwise);
    }

    private static void check(JwtOptions options, SettingValue given) throws ConfigException {
        if (!METHOD.matcher(options.method()).matches()) {
            throw given.invalid("sign-method must be EdDSA, or RS, PS, ES or HS with 256, 384 or 512, as in RS256");
        }
        if (options.privateKey() == null && (options.publicKey() == null || options.hasSharedSecret())) {
            throw given.invalid("priv-key is missing");
        }
    }
}
