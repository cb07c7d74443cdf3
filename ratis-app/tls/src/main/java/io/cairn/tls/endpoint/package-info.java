/** TLS for a peer's ports: certificates and keys, reloaded whenever their files change. */
@NullMarked
package io.cairn.tls.endpoint;

import org.jspecify.annotations.NullMarked;
