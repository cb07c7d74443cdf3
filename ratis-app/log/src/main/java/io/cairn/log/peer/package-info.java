/** Non-Raft calls between peers: access checks, requests and responses. */
@NullMarked
package io.cairn.log.peer;

import org.jspecify.annotations.NullMarked;
