/** Requests and responses between peers, as length-prefixed frames over Netty. Knows nothing of their content. */
@NullMarked
package io.cairn.consensus.transport;

import org.jspecify.annotations.NullMarked;
