"""python3-redis at its default settings. Usage: client.py PORT SECRET_FILE"""
import sys
from pathlib import Path

import redis

port, secret = int(sys.argv[1]), Path(sys.argv[2]).read_text().strip()
assert redis.Redis("127.0.0.1", port, password=secret, client_name="named").ping()

client = redis.Redis("127.0.0.1", port, password=secret)
assert client.ping() and client.info()["loading"] == 0
assert client.set("python", "1") and client.append("python", "2")
try:
    client.pipeline().set("python", "lost").execute()
except redis.ResponseError as error:
    print(error)
assert client.get("python") == b"12"
assert client.pipeline(transaction=False).set("python", "3").get("python").execute() == [True, b"3"]
