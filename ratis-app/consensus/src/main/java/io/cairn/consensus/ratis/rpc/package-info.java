/** Plugs the peer transport into Ratis, in place of Ratis' gRPC module. */
@NullMarked
package io.cairn.consensus.ratis.rpc;

import org.jspecify.annotations.NullMarked;
