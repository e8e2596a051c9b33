"""Local stand-ins for the registries and their programs."""

import json
from dataclasses import dataclass
from email.message import Message
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path


@dataclass
class Received:
    line: str
    headers: Message
    body: bytes


class Registry(HTTPServer):
    """Answers "METHOD /path" with its `answers` in turn, and repeats the last. A number is an error status."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.answers: dict[str, list[object]] = {}
        self.requests: list[Received] = []

    def received(self, prefix: str) -> list[Received]:
        return [request for request in self.requests if request.line.startswith(prefix)]


class Handler(BaseHTTPRequestHandler):
    server: Registry

    def answer(self) -> None:
        line = f"{self.command} {self.path}"
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(Received(line, self.headers, body))
        answers = self.server.answers.get(line.partition("?")[0], [404])
        answer = answers.pop(0) if len(answers) > 1 else answers[0]
        text = answer if isinstance(answer, str) else json.dumps(answer)
        self.send_response(answer if isinstance(answer, int) else 200)
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_POST = do_PUT = answer


class Program:
    """A shell script in ./bin that records its arguments."""

    def __init__(self, name: str, script: str = "") -> None:
        self.path = Path("bin", name).resolve()
        self.path.parent.mkdir(exist_ok=True)
        self.path.write_text(f'#!/bin/sh\necho "$*" >>"$0.log"\n{script}\n')
        self.path.chmod(0o755)
        self.log = self.path.with_suffix(".log")
        self.log.write_text("")

    @property
    def calls(self) -> list[str]:
        return self.log.read_text().splitlines()
