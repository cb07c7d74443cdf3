/** Client sessions, which make a retried write take effect once. */
@NullMarked
package io.cairn.store.session;

import org.jspecify.annotations.NullMarked;
