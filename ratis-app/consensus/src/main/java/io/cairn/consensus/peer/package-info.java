/** Non-Raft calls between peers: access checks, requests and responses. */
@NullMarked
package io.cairn.consensus.peer;

import org.jspecify.annotations.NullMarked;
