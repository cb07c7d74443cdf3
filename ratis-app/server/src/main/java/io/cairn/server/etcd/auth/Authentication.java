package io.cairn.server.etcd.auth;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How users log in, once authentication is on.
 *
 * @param tokenLifetime idle timeout of a simple token
 * @param bcryptCost bcrypt cost factor; each increment doubles the work
 * @param jwt null for simple tokens
 */
public record Authentication(
        Duration tokenLifetime, int bcryptCost, @Nullable JwtOptions jwt) {}
