/** In-memory records of this peer's client requests, for {@code cairn top}, {@code requests} and {@code history}. */
@NullMarked
package io.cairn.server.traffic;

import org.jspecify.annotations.NullMarked;
