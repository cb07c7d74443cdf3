/** etcd's JSON gateway: this peer's gRPC services as JSON over HTTP. */
@NullMarked
package io.cairn.etcd.gateway;

import org.jspecify.annotations.NullMarked;
