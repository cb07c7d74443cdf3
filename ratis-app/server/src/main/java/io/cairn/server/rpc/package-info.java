/**
 * The code that the gRPC services share, such as errors, headers, limits and responses. Start with
 * {@link io.cairn.server.rpc.ServiceContext}, which each service receives, and
 * {@link io.cairn.server.rpc.ReplicatedStore}, which connects the services to the store.
 */
@NullMarked
package io.cairn.server.rpc;

import org.jspecify.annotations.NullMarked;
