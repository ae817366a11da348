"""Both pages can be read in a narrow window, and what a click opens comes into view."""
import json

import cases
import test_diagnosis
from scenes import shows

WIDTHS = (390, 800, 1280)


class Room(cases.PageCase):
    def is_in_view(self, selector):
        return self.page.run(f"""(() => {{
            const one = document.querySelector({json.dumps(selector)});
            const box = one.getBoundingClientRect();
            return [box.top + 2, box.bottom - 2].every(y => one.contains(document.elementFromPoint(box.x + 12, y)));
          }})()""")

    def click_at_bottom(self, selector):
        """Clicks an element while it is the last thing in the window."""
        self.page.click_at(*self.page.run(f"""(async () => {{
            const one = document.querySelector({json.dumps(selector)});
            one.scrollIntoView({{block: 'end'}});
            await new Promise(requestAnimationFrame);
            const box = one.getBoundingClientRect();
            return [box.x + box.width / 2, box.y + box.height / 2];
          }})()"""))

    def start_troubled(self, **options):
        settings = {**test_diagnosis.SETTINGS, "maxUnackedMessagesPerConsumer": 4}
        tank = self.start(brokers=4, settings=settings, **options)
        for name in ("payments", "mails"):
            tank.api.create_topic(name=name, partitions=1, replicas=[1, 2])
        for cause in (test_diagnosis.stuck_lso, test_diagnosis.fenced_producer, test_diagnosis.blocked_subscription):
            cause(tank)
        return tank

    def test_names_epochs_and_offsets_can_be_read(self):
        self.start_troubled()
        shows(self.page, "#depth .row", "Stuck LSO")
        for width in WIDTHS:
            self.page.look(width, 800)
            self.page.run("look()")
            texts = self.page.run("""[...document.querySelector('#depth .row')
                .querySelectorAll('.name > :first-child, .number')]
                .filter(one => one.checkVisibility() && one.scrollWidth <= one.clientWidth)
                .map(one => one.innerText)""")
            self.assertEqual(texts, ["orders-0", "0", "0", "32", "33", "33"], width)
            self.assertLessEqual(self.page.run("document.documentElement.scrollWidth"), width)

    def test_the_latest_records_come_into_view(self):
        for width in WIDTHS:
            self.page.look(width, 800)
            self.start().write("orders", *"abcde")
            self.page.run("look()")
            self.click_at_bottom("#read")
            shows(self.page, "#records", "value e")
            self.assertTrue(self.is_in_view("#records"), width)

    def test_the_other_parts_of_the_live_page_come_into_view(self):
        self.page.look(390, 800)
        self.start()
        for button, opened in (("#more", "#more-fields"), (".node[data-key=broker-2]", "#node-actions"),
                               ("#storage-form button", "#storage li")):
            self.click_at_bottom(button)
            self.page.eventually(f"!!document.querySelector({json.dumps(opened)})")
            self.assertTrue(self.is_in_view(opened), opened)

    def test_the_events_of_a_report_keep_half_of_the_window(self):
        recording = self.new_recording()
        self.start_troubled(record=recording).close()
        for width in WIDTHS:
            self.page.look(width, 800)
            self.open_report(recording)
            self.assertGreaterEqual(self.page.run("diagnosis.children.length"), 3)
            self.page.click("#deliveries summary")
            self.page.run("document.querySelector('#events').scrollIntoView()")
            self.assertGreaterEqual(self.page.run("document.querySelector('#events').clientHeight"), 400, width)
            self.assertTrue(self.is_in_view("#events"), width)
            self.assertLessEqual(self.page.run("document.documentElement.scrollWidth"), width)
            self.page.run("scrollTo(0, 0); document.querySelector('#lanes').scrollTop = 0")
            self.page.run("document.querySelector('#events .event:not([hidden])').click()")
            self.assertTrue(self.is_in_view("#details h3"), width)


if __name__ == "__main__":
    cases.main()
