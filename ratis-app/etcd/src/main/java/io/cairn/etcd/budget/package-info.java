/** How a peer's memory is divided, and how clients take turns at what is scarce. */
@NullMarked
package io.cairn.etcd.budget;

import org.jspecify.annotations.NullMarked;
