"""A test cluster and its operations."""

from __future__ import annotations

import os
import sys
import weakref
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import datetime, timezone
from typing import Any, Literal, cast

from ._patterns import ANY, Conditions, Pattern, Predicate, describe_missing_returns
from ._server import CompatError, find_attached, shared_server
from ._values import (
    Broker,
    ContainerAddresses,
    Data,
    Duration,
    Headers,
    LazyRecords,
    Listener,
    Position,
    Record,
    Request,
    Settings,
    decode_record,
    encode_record,
    known_members,
    milliseconds,
)
from ._warnings import CompatWarning, warn

# pytest leaves this module's frames out of a failure.
__tracebackhide__ = True


class TestKafka:
    """A Kafka cluster with a schema registry, and with its data in memory.

    The `expect_` methods wait for at most `within`, 30 seconds by default, and then raise AssertionError.
    """

    __test__ = False  # Despite its name, pytest must not collect this class.

    def __init__(
        self,
        *,
        brokers: int = 1,
        topics: Mapping[str, int] | None = None,
        settings: Settings | None = None,
        seed: str | os.PathLike[str] | Sequence[str | os.PathLike[str]] = (),
        racks: Sequence[str] | None = None,
        release: str | None = None,
        port: int | None = None,
        allow: str | Sequence[str] = (),
        warnings_as_errors: bool = False,
        attach: bool = False,
    ) -> None:
        """Starts the cluster. `topics` maps names to partition counts. `seed` names files or folders to load.

        `allow` names the findings that do not fail the test, and `warnings_as_errors` lets warnings fail it too.
        `attach` uses the cluster of `compat run` instead of a new one.
        """
        if topics is not None and not isinstance(topics, Mapping):
            raise TypeError('topics must map names to partition counts, such as {"orders": 3}')
        paths = [seed] if isinstance(seed, (str, os.PathLike)) else seed
        options = {
            "brokers": brokers,
            "topics": [{"topic": name, "partitions": count} for name, count in (topics or {}).items()],
            "settings": dict(settings or {}),
            "from": [os.path.abspath(path) for path in paths],
            "racks": racks,
            "release": release,
            "port": port,
        }
        if attach and any((brokers != 1, topics, settings, paths, racks, release, port)):
            raise TypeError(
                "An attached cluster takes only allow and warnings_as_errors. Give other options to compat run."
            )
        allowed = [allow] if isinstance(allow, str) else list(allow)
        self._warnings_as_errors = warnings_as_errors
        if attach:
            self._server, cluster_id = find_attached()
            self._server.allow(allowed)
            cluster = self._server.request("GET", f"/clusters/{cluster_id}")
        else:
            self._server = shared_server()
            cluster = self._server.request("POST", "/clusters", {**options, "allow": allowed or None})
        self._attached = attach
        self._path = f"/clusters/{cluster['id']}"
        self._closed = False
        self._is_skipped = False
        self._large_counts: weakref.WeakValueDictionary[int, LazyRecords] = weakref.WeakValueDictionary()
        self.bootstrap_servers: str = cluster["bootstrapServers"]
        self.schema_registry_url: str = cluster["schemaRegistryUrl"]
        self.console_url: str | None = cluster["consoleUrl"]
        self.listeners: dict[str, Listener] = {
            each["name"]: Listener(each["protocol"], each["bootstrapServers"], each["advertised"])
            for each in cluster.get("listeners", [])
        }

    def __enter__(self) -> TestKafka:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if error is None:
            self.close()
            return
        if isinstance(error, Exception):
            print(self.report(), file=sys.stderr)
        # The report has the warnings, which must not replace the test's own failure.
        with suppress(AssertionError, CompatWarning):
            self.close()

    def close(self) -> None:
        """Issues the warnings, discards the cluster and closes its ports. An attached cluster keeps running."""
        if self._closed:
            return
        self._load_counts()
        self._closed = True
        if self._attached:
            self.check_warnings()
        else:
            self._end_test(lambda: self._server.request("DELETE", self._path))

    def reset(self, *, keep: Sequence[str] = ()) -> None:
        """Issues the warnings, ends all faults and empties all topics except `keep`.

        The application keeps running, and offsets do not restart at 0.
        """
        self._end_test(lambda: self._call("reset", keep=keep))

    def check_warnings(self) -> None:
        """Issues each new warning as a CompatWarning now. A fault that never hit raises AssertionError."""
        self._end_test(lambda: self._call("warnings"))

    def _end_test(self, request: Callable[[], Any]) -> None:
        """A skipped test has not used its faults, so it has neither findings nor warnings."""
        if self._is_skipped:
            with suppress(AssertionError):
                request()
        else:
            self._warn(request().get("warnings", []))

    def _report_pattern(self, *problems: str) -> None:
        """The server fails the test, unless it allows the finding."""
        if problems:
            self._call("finding", name="other-form", message="\n".join(problems))

    def _warn(self, texts: list[str]) -> None:
        if texts and self._warnings_as_errors:
            raise AssertionError("\n".join(texts))
        for text in texts:
            warn(text)

    def _call(self, operation: str, **body: object) -> Any:
        return self._server.request("POST", f"{self._path}/{operation}", body)

    def _expect(self, subject: str, within: Duration | None, /, **body: object) -> Any:
        return self._call(f"expect-{subject}", withinMs=milliseconds(within), **body)

    def _search(self, subject: str, within: Duration | None, conditions: Conditions, body: dict[str, object]) -> Any:
        where = " and ".join(conditions.descriptions) or None
        reply = self._expect(subject, within, where=where, whereReads=conditions.text_parts or None, **body)
        while "scan" in reply:
            candidates = enumerate(map(decode_record, reply["candidates"]))
            match = next((index for index, record in candidates if conditions.accept(record)), None)
            answer = {"scan": reply["scan"], "match": match}
            reply = self._server.request("POST", f"{self._path}/continue-scan", answer, milliseconds(within) or 0)
        return reply

    def _read(self, selection: Mapping[str, object]) -> list[Record]:
        return [decode_record(record) for record in self._call("read", **selection)["records"]]

    def _load_counts(self) -> None:
        """Reads the large results that the test still holds, before their records vanish."""
        for records in list(self._large_counts.values()):
            # The use of such a result reports the error.
            with suppress(CompatError):
                records.load()
        self._large_counts.clear()

    # Topics, records and schemas

    def create_topic(
        self, topic: str, partitions: int = 1, *, replicas: int | None = None, settings: Settings | None = None
    ) -> None:
        self._call("create-topic", topic=topic, partitions=partitions, replicas=replicas, settings=dict(settings or {}))

    def delete_topic(self, topic: str) -> None:
        self._call("delete-topic", topic=topic)

    def empty_topic(self, topic: str) -> None:
        """Deletes all records. Offsets do not restart at 0."""
        self._call("empty-topic", topic=topic)

    def compact(self, topic: str) -> None:
        self._load_counts()
        self._call("compact", topic=topic)

    def send(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = (),
        partition: int | None = None,
        timestamp: int | None = None,
        key_subject: str | None = None,
        value_subject: str | None = None,
        key_message: str | None = None,
        value_message: str | None = None,
        key_format: str | None = None,
        value_format: str | None = None,
    ) -> Position:
        """Writes a record. A subject serializes it with the latest schema, and a message selects a Protobuf type.

        A format, such as "int" or "long", stores the bytes of that Java serializer.
        """
        position = self._call(
            "send",
            **encode_record(topic, key, value, headers),
            partition=partition,
            timestamp=timestamp,
            keySubject=key_subject,
            valueSubject=value_subject,
            keyMessage=key_message,
            valueMessage=value_message,
            keyFormat=key_format,
            valueFormat=value_format,
        )
        return Position(**known_members(Position, position))

    def read(self, topic: str, *, partition: int | None = None, since: Sequence[int] | None = None) -> list[Record]:
        """Returns all committed records."""
        return self._read({"topic": topic, "partition": partition, "from": since})

    def end_offsets(self, topic: str) -> list[int]:
        """Returns the end of each partition. Pass the result as `since` to ignore the current records."""
        return list(self._call("end-offsets", topic=topic)["offsets"])

    def register_schema(
        self,
        subject: str,
        schema: str | dict[str, Any],
        type: Literal["AVRO", "JSON", "PROTOBUF"] = "AVRO",
        *,
        references: Sequence[dict[str, Any]] | None = None,
    ) -> int:
        """Returns the schema's id."""
        return int(
            self._call("register-schema", subject=subject, schema=schema, type=type, references=references)["id"]
        )

    # Expectations

    def expect_record(
        self,
        topic: str,
        value: Pattern = ANY,
        *,
        key: Pattern = ANY,
        headers: Headers = (),
        where: Predicate | None = None,
        tombstone: bool | None = None,
        no_key: bool | None = None,
        partition: int | None = None,
        since: Sequence[int] | None = None,
        key_format: str | None = None,
        value_format: str | None = None,
        within: Duration | None = None,
    ) -> Record:
        """Waits until an old or new record matches. A dict matches JSON that has at least its members.

        Beside a key, the value None means a tombstone, as in `send`. A compiled regular expression searches the text.
        A predicate gets the key's text, or the value's parsed JSON or else its text. `where` gets the Record.
        """
        implies_tombstone = value is None and tombstone is None and key not in (None, ANY)
        if implies_tombstone:
            tombstone = True
        conditions = Conditions(where)
        body = encode_record(topic, conditions.split("key", key), conditions.split("value", value), headers)
        body.update(tombstone=tombstone, noKey=no_key, keyFormat=key_format, valueFormat=value_format)
        body.update({"partition": partition, "from": since})
        try:
            record = decode_record(self._search("record", within, conditions, body))
        except AssertionError as error:
            if implies_tombstone:
                hint = "Beside a key, the value None expects a tombstone. Pass compat_kafka.ANY to match any value."
                error.args = (f"{str(error).rstrip()}\n{hint}",)
            raise
        if key is None and record.key is not None:
            self._report_pattern(f"key=None matched the key {record.key!r}. Omit it, or use no_key=True.")
        if value is None and tombstone is None and record.value is not None:
            text = f"value=None matched the value {record.value[:100]!r}. Omit it, or use tombstone=True."
            self._report_pattern(text)
        return record

    def expect_no_record(
        self,
        topic: str,
        value: Pattern = ANY,
        *,
        key: Pattern = ANY,
        headers: Headers = (),
        where: Predicate | None = None,
        tombstone: bool | None = None,
        no_key: bool | None = None,
        partition: int | None = None,
        since: Sequence[int] | None = None,
        key_format: str | None = None,
        value_format: str | None = None,
        within: Duration,
    ) -> None:
        """Fails if a record matches as in `expect_record`. Here None matches anything, so it cannot hide a record."""
        conditions = Conditions(where)
        body = encode_record(topic, conditions.split("key", key), conditions.split("value", value), headers)
        body.update(tombstone=tombstone, noKey=no_key, keyFormat=key_format, valueFormat=value_format)
        body.update({"partition": partition, "from": since})
        self._search("no-record", within, conditions, body)
        self._report_pattern(*describe_missing_returns(key, value, where))

    def expect_count(
        self,
        topic: str,
        count: int,
        *,
        partition: int | None = None,
        since: Sequence[int] | None = None,
        within: Duration | None = None,
    ) -> list[Record]:
        """Waits until the topic has that many records. More are a failure, but 0 waits until it is empty.

        A result above 32 MB is read at its first use, or before `close`, `restore`, `compact` and `advance_clock`.
        """
        selection = {"topic": topic, "partition": partition, "from": since}
        reply = self._expect("count", within, count=count, lazy=True, **selection)
        if reply["records"] is not None:
            return [decode_record(record) for record in reply["records"]]

        def read() -> list[Record]:
            records = [] if self._closed else self._read({**selection, "until": reply["until"]})
            if len(records) != count:
                raise CompatError(f"The counted records of {topic} are gone. Use a large result right after the count.")
            return records

        result = LazyRecords(count, read)
        self._large_counts[id(result)] = result
        return cast("list[Record]", result)

    def expect_commit(
        self, group: str, topic: str, offset: int, *, partition: int = 0, within: Duration | None = None
    ) -> None:
        self._expect("commit", within, group=group, topic=topic, offset=offset, partition=partition)

    def expect_caught_up(self, group: str, topic: str, *, within: Duration | None = None) -> None:
        """Waits until the group has committed all current records."""
        self._expect("caught-up", within, group=group, topic=topic)

    def expect_members(self, group: str, count: int, *, within: Duration | None = None) -> None:
        self._expect("members", within, group=group, count=count)

    def expect_balanced(self, group: str, count: int, *, within: Duration | None = None) -> None:
        """Waits until the group has that many members, and they will get the next record of each partition."""
        self._expect("balanced", within, group=group, count=count)

    # Brokers

    def brokers(self) -> list[Broker]:
        cluster = self._server.request("GET", self._path)
        return [Broker(**known_members(Broker, broker)) for broker in cluster["brokers"]]

    def start(self, *brokers: int) -> None:
        """Starts stopped brokers concurrently, because each waits for a majority of the controllers."""
        if not brokers:
            raise TypeError("start() needs the ids of stopped brokers; the cluster itself is already running")
        with ThreadPoolExecutor(len(brokers)) as pool:
            for start in [pool.submit(self._call, "start", broker=broker) for broker in brokers]:
                start.result()

    def stop(self, broker: int) -> None:
        """Shuts a broker down cleanly. It keeps its port and data."""
        self._call("stop", broker=broker)

    def restart(self, broker: int) -> None:
        """Stops and starts a broker."""
        self._call("restart", broker=broker)

    def kill(self, broker: int) -> None:
        """Ends a broker without a shutdown, like kill -9."""
        self._call("kill", broker=broker)

    def pause(self, broker: int) -> None:
        """Freezes a broker, like SIGSTOP."""
        self._call("pause", broker=broker)

    def resume(self, broker: int) -> None:
        """Continues a paused broker."""
        self._call("resume", broker=broker)

    def fill_disk(self, broker: int) -> None:
        """Simulates a full disk."""
        self._call("fill-disk", broker=broker)

    def break_disk(self, broker: int) -> None:
        """Simulates a failed disk."""
        self._call("break-disk", broker=broker)

    def repair_disk(self, broker: int) -> None:
        """Ends a disk fault. After `break_disk`, the broker also needs `restart`."""
        self._call("repair-disk", broker=broker)

    def rejoin(self, broker: int) -> None:
        """Ends a broker's isolation."""
        self._call("rejoin", broker=broker)

    def isolate(self, broker: int, *, from_clients: bool = False) -> None:
        """Disconnects a broker from the other brokers, and optionally from clients."""
        self._call("isolate", broker=broker, fromClients=from_clients)

    def move_leader(self, topic: str, partition: int, broker: int) -> None:
        self._call("move-leader", topic=topic, partition=partition, broker=broker)

    def leader(self, topic: str, partition: int = 0) -> int:
        return int(self._call("leader", topic=topic, partition=partition)["broker"])

    def coordinator(self, group: str) -> int:
        return int(self._call("coordinator", group=group)["broker"])

    def controller(self) -> int:
        return int(self._call("controller")["broker"])

    def for_containers(self) -> ContainerAddresses:
        """Opens the cluster to this machine's containers, and returns the addresses for them."""
        addresses = self._call("for-containers")
        return ContainerAddresses(addresses["bootstrapServers"], addresses["schemaRegistryUrl"])

    # Faults, time and snapshots

    def add_fault(
        self,
        api: str | None = None,
        *,
        answer: str | int | None = None,
        delay: Duration | None = None,
        cut_answer: int | None = None,
        drop: bool = False,
        close: bool = False,
        lose_answer: bool = False,
        hold: bool = False,
        topic: str | None = None,
        partitions: Sequence[int] | None = None,
        client: str | None = None,
        broker: int | None = None,
        subject: str | None = None,
        after: int | None = None,
        times: int | None = None,
        probability: float | None = None,
        seed: int | None = None,
        optional: bool = False,
    ) -> Fault:
        """Disturbs the clients' requests. Give exactly one action, from `answer` to `hold`.

        A fault that never hits fails the test, unless it is `optional`.
        """
        result = self._call(
            "add-fault",
            api=api,
            answer=answer,
            delayMs=milliseconds(delay),
            cutAnswer=cut_answer,
            drop=drop or None,
            close=close or None,
            loseAnswer=lose_answer or None,
            hold=hold or None,
            topic=topic,
            partitions=partitions,
            client=client,
            broker=broker,
            subject=subject,
            after=after,
            times=times,
            probability=probability,
            seed=seed,
            optional=optional or None,
        )
        return Fault(self, result["fault"])

    def clear_faults(self) -> None:
        self._call("clear-faults")

    def advance_clock(self, duration: Duration) -> datetime:
        """Moves the brokers' clock forward, and returns its new time."""
        self._load_counts()
        now = self._call("advance-clock", ms=milliseconds(duration))["now"]
        return datetime.fromtimestamp(now / 1000, timezone.utc)

    def snapshot(self) -> int:
        """Keeps the current data for `restore`."""
        return int(self._call("snapshot")["snapshot"])

    def save(self, path: str | os.PathLike[str]) -> None:
        """Writes a state file, such as failure.tar.zst."""
        self._call("save", path=os.path.abspath(path))

    def restore(self, source: int | str | os.PathLike[str]) -> None:
        """Restarts the brokers with the data of a snapshot or a state file."""
        self._load_counts()
        if isinstance(source, int):
            self._call("restore", snapshot=source)
        else:
            self._call("restore", path=os.path.abspath(source))

    # Inspection

    def committed(self, group: str, topic: str, partition: int = 0) -> int | None:
        offset: int | None = self._call("committed", group=group, topic=topic, partition=partition)["offset"]
        return offset

    def traffic(self) -> list[Request]:
        """Returns the clients' last 10,000 requests."""
        return [Request(**known_members(Request, request)) for request in self._call("traffic")["requests"]]

    def report(self) -> str:
        """Describes what the brokers saw. It does not raise, so that it cannot hide a test's failure."""
        try:
            return str(self._call("report")["text"])
        except CompatError as error:
            return f"No report: {error}"


class Fault:
    """An active fault. A `with` block removes it at its end."""

    def __init__(self, kafka: TestKafka, number: int) -> None:
        self._kafka = kafka
        self._number = number

    def __enter__(self) -> Fault:
        return self

    def __exit__(self, *error: object) -> None:
        self.remove()

    def expect_hits(self, count: int = 1, *, within: Duration | None = None) -> int:
        """Waits until the fault has hit that many requests, and returns its hits."""
        return int(self._kafka._expect("hits", within, fault=self._number, count=count)["hits"])

    def remove(self) -> None:
        """Ends the fault, and releases the requests that it holds."""
        self._kafka._call("remove-fault", fault=self._number)
