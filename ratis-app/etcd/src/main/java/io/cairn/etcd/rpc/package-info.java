/** What the gRPC services share: errors, headers, limits and responses. */
@NullMarked
package io.cairn.etcd.rpc;

import org.jspecify.annotations.NullMarked;
