/** One peer: how its parts are put together, started and stopped. Start with {@link io.cairn.server.Peer}. */
@NullMarked
package io.cairn.server;

import org.jspecify.annotations.NullMarked;
