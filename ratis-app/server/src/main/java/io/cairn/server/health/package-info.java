/** The rules by which a peer judges its health, for {@code cairn doctor}, the page and the alerts alike. */
@NullMarked
package io.cairn.server.health;

import org.jspecify.annotations.NullMarked;
