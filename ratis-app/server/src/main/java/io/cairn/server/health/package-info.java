/**
 * The rules by which a peer evaluates its health, for {@code cairn doctor}, the web UI and the alerts. Start with
 * {@code HealthRules}.
 */
@NullMarked
package io.cairn.server.health;

import org.jspecify.annotations.NullMarked;
