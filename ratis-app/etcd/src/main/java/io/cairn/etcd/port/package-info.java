/** The client port: listeners, TLS, and the interceptors that every call passes. */
@NullMarked
package io.cairn.etcd.port;

import org.jspecify.annotations.NullMarked;
