package io.cairn.server.etcd.auth;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings for logins and tokens, which apply while authentication is enabled.
 *
 * @param tokenLifetime idle timeout of a simple token
 * @param bcryptCost bcrypt cost factor; each increment doubles the work
 * @param jwt the JWT options, or null for simple tokens
 */
public record Authentication(
        Duration tokenLifetime, int bcryptCost, @Nullable JwtOptions jwt) {}
