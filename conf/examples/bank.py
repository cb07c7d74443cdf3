"""Appends to a log, follows it, and submits a command to Bank.java. docs/guides/go-and-python.md shows how to run it."""

import json
import uuid

import grpc
from cairn.v1 import log_pb2, log_pb2_grpc, machine_pb2, machine_pb2_grpc

with grpc.insecure_channel("127.0.0.1:2379") as channel:
    logs = log_pb2_grpc.LogStub(channel)
    machine = machine_pb2_grpc.MachineStub(channel)

    # With the same idempotency key, a write is safe to repeat after any error.
    append = log_pb2.AppendRequest(log="greetings", records=[b"hello from Python"], idempotency_key=str(uuid.uuid4()))
    appended = logs.Append(append, timeout=10)
    print("appended at position", appended.position)

    start = log_pb2.ReadRequest(log="greetings", after=appended.sequence - 1)
    pages = logs.Follow(iter([log_pb2.FollowRequest(create=start)]))
    record = next(record for page in pages for record in page.records)
    print("followed:", record.value.decode())
    pages.cancel()

    deposit = json.dumps({"Deposit": {"account": "python", "amount": 10}}).encode()
    response = machine.Submit(machine_pb2.SubmitRequest(command=deposit, idempotency_key=str(uuid.uuid4())), timeout=10)
    print("submitted:", response.result.decode())
