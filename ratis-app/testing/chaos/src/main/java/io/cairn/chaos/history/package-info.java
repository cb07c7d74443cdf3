/** The line-by-line record of a run: client requests and responses, peer status, and injected faults. */
@NullMarked
package io.cairn.chaos.history;

import org.jspecify.annotations.NullMarked;
