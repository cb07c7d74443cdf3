/**
 * Opens gRPC channels for the generated stubs, including endpoint parsing, name resolution and the loading of TLS
 * files. Start with {@link io.cairn.api.channel.TransportSecurity}, which decides whether a connection uses TLS.
 */
@NullMarked
package io.cairn.api.channel;

import org.jspecify.annotations.NullMarked;
