/** etcd's JSON gateway: this peer's gRPC services as JSON over HTTP. */
@NullMarked
package io.cairn.server.port.gateway;

import org.jspecify.annotations.NullMarked;
