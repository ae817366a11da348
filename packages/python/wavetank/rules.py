"""Fault rules: `tank.on("kafka.produce.appended").topic("orders").once().crash_leader()`.

Filters and counts come first, in any order; an action arms the rule."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .tank import Wavetank


class Rule:
    """An armed rule."""

    def __init__(self, tank: Wavetank, number: int):
        self._tank = tank
        self.id = number

    @property
    def hits(self) -> int:
        """How often it acted."""
        return self._tank.call("GET", f"/v1/rules/{self.id}").hits

    def wait(self, hits: int = 1, timeout: Any = 5) -> Rule:
        """Returns when it was hit that often; raises WavetankError when the time is over."""
        return self._wait({"hits": hits}, timeout)

    def wait_held(self, count: int = 1, timeout: Any = 5) -> Rule:
        """Returns when hold() holds that many."""
        return self._wait({"holding": count}, timeout)

    def release(self) -> None:
        """Lets go what hold() holds."""
        self._tank.call("POST", f"/v1/rules/{self.id}/release")

    def remove(self) -> None:
        self._tank.call("DELETE", f"/v1/rules/{self.id}")

    def _wait(self, what: dict, timeout: Any) -> Rule:
        path = f"/v1/rules/{self.id}/wait"
        self._tank.wait_for(path, what, timeout, "hit", f"rule {self.id} was not hit in time")
        return self


class RuleBuilder:
    def __init__(self, tank: Wavetank, point: str):
        self._tank = tank
        self._rule: dict = {"point": point}
        self.point = point
        self.has_action = False

    def _with(self, **fields: Any) -> RuleBuilder:
        self._rule.update(fields)
        return self

    def _arm(self, action: str, **fields: Any) -> Rule:
        return self._add(action=action, **fields)

    def _add(self, **fields: Any) -> Rule:
        self.has_action = True
        return Rule(self._tank, self._tank.call("POST", "/v1/rules", {**self._rule, **fields}).rule)

    # Whom it concerns.
    def topic(self, name: str) -> RuleBuilder: return self._with(topic=name)
    def partition(self, number: int) -> RuleBuilder: return self._with(partition=number)
    def client_id(self, name: str) -> RuleBuilder: return self._with(client_id=name)
    def group(self, name: str) -> RuleBuilder: return self._with(group=name)
    def transactional_id(self, name: str) -> RuleBuilder: return self._with(transactional_id=name)
    def broker(self, number: int) -> RuleBuilder: return self._with(broker=number)

    def api(self, name: str) -> RuleBuilder:
        """Such as "Produce"."""
        return self._with(api=name)

    def command(self, name: str) -> RuleBuilder:
        """Limits the rule to a Pulsar command, such as "SEND"."""
        return self._with(command=name)

    # Which of the passes; without any of these every one.
    def once(self) -> RuleBuilder: return self._with(times=1)
    def times(self, count: int) -> RuleBuilder: return self._with(times=count)
    def skip(self, count: int) -> RuleBuilder: return self._with(skip=count)
    def nth(self, number: int) -> RuleBuilder: return self._with(nth=number)
    def every(self, number: int) -> RuleBuilder: return self._with(every=number)
    def probability(self, share: float) -> RuleBuilder: return self._with(probability=share)

    def may_stay_unused(self) -> RuleBuilder:
        """A rule with a count fails its test if it never fires, unless the test reads its hits or calls this."""
        return self._with(may_stay_unused=True)

    def after(self, delay: Any) -> RuleBuilder:
        """Whatever happens happens so many seconds later."""
        return self._with(delay_ms=self._tank.milliseconds(delay))

    def restart(self) -> RuleBuilder:
        """Makes a rule that kills or pauses a client start another instance of its process."""
        return self._with(restart=True)

    # What happens.
    def observe(self) -> Rule: return self._arm("observe")
    def crash(self) -> Rule: return self._arm("crash")
    def crash_leader(self) -> Rule: return self._arm("crash_leader")
    def crash_broker(self, number: int) -> Rule: return self._arm("crash_broker", to=number)
    def pause(self) -> Rule: return self._arm("pause")
    def delay(self, by: Any) -> Rule: return self._arm("delay", delay_ms=self._tank.milliseconds(by))
    def drop_request(self) -> Rule: return self._arm("drop_request")
    def throttle(self, by: Any) -> Rule: return self._arm("throttle", delay_ms=self._tank.milliseconds(by))
    def corrupt(self) -> Rule: return self._arm("corrupt")
    def drop_answer(self) -> Rule: return self._arm("drop_answer")
    def close(self) -> Rule: return self._arm("close")
    def refuse(self) -> Rule: return self._arm("refuse")
    def lose_request(self) -> Rule: return self._arm("lose_request")
    def lose_answer(self) -> Rule: return self._arm("lose_answer")

    def move_leader(self, to: int | None = None) -> Rule:
        return self._arm("move_leader") if to is None else self._arm("move_leader", to=to)

    def hold(self) -> Rule:
        """Until Rule.release()."""
        return self._arm("hold")

    def close_after(self) -> Rule:
        """The work is done, the answer is lost with the connection."""
        return self._arm("close_after")

    def answer(self, error: str | int) -> Rule:
        """Such as "NOT_LEADER_OR_FOLLOWER", instead of the work."""
        return self._arm("answer", error=error)

    def answer_after(self, error: str | int) -> Rule:
        """The same, and the work is done."""
        return self._arm("answer_after", error=error)

    def answers(self, turns: list) -> Rule:
        """To the next requests in turn: errors, "NONE", "close", "drop", or {"error": …, "delay_ms": …}."""
        return self._add(answers=turns)

    def expire_member(self) -> Rule:
        """Ends the group session of the client that sent the request, and then handles the request."""
        return self._arm("expire_member")

    def abort_transaction(self) -> Rule:
        """Times out the transaction that the request names, and then handles the request."""
        return self._arm("abort_transaction")

    def kill_client(self) -> Rule:
        """Kills the client's process, and does not handle the request."""
        return self._arm("kill_client")

    def kill_client_after(self) -> Rule:
        """Kills the client's process, and still handles the request."""
        return self._arm("kill_client_after")

    def pause_client(self) -> Rule:
        """Stops the client's process until the rule is released."""
        return self._arm("pause_client")
