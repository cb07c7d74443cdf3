/** What the gRPC services share: errors, headers, limits and responses. */
@NullMarked
package io.cairn.server.rpc;

import org.jspecify.annotations.NullMarked;
