/** Commands and queries of clients for the application's state machine. */
@NullMarked
package io.cairn.etcd.machine;

import org.jspecify.annotations.NullMarked;
