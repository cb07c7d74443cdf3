/** Opens gRPC channels for the generated stubs: endpoint syntax, name resolution and TLS files. */
@NullMarked
package io.cairn.api.channel;

import org.jspecify.annotations.NullMarked;
