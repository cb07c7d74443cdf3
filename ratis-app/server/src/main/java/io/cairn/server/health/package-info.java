/** The rules by which a peer judges its health, for {@code cairn doctor}, the web UI and the alerts. */
@NullMarked
package io.cairn.server.health;

import org.jspecify.annotations.NullMarked;
