/**
 * etcd's JSON gateway, which exposes this peer's gRPC services as JSON over HTTP. Start with
 * {@link io.cairn.server.port.gateway.Gateway}.
 */
@NullMarked
package io.cairn.server.port.gateway;

import org.jspecify.annotations.NullMarked;
