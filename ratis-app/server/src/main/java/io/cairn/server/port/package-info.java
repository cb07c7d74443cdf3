/** The client port: listeners, TLS, and the interceptors that every call passes. */
@NullMarked
package io.cairn.server.port;

import org.jspecify.annotations.NullMarked;
