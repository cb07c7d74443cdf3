/** The cluster overview: peers exchange their public status on demand. */
@NullMarked
package io.cairn.server.overview;

import org.jspecify.annotations.NullMarked;
